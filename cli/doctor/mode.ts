import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { getMode } from '../../core/base/mode.ts';

/** Returns a reminder to set `mode: move` before an outage happens, or undefined if it is already set. */
export const formatRaisingNote = (name: string, app: ApplicationConfig): string | undefined =>
  getMode(app) === 'move'
    ? undefined
    : `${name} has mode: ${getMode(app)}, so Muster cannot move it. Raising the mode cannot wait for an outage: it needs a deployment, and IAM in us-east-1. Until then, keep the scripts of npx muster runbook ${name} at hand`;

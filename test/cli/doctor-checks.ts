import { createDoctorReader, runReadinessChecks } from '../../cli/doctor/checks.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { ReadinessCheck } from '../../core/checks/check.ts';

export const createContext = (app: ApplicationConfig) => ({
  appName: 'shop',
  app,
  fleet: { shop: app },
  read: createDoctorReader(),
  now: new Date().toISOString(),
});

/** Returns doctor's findings for some of the checks, or for all of the application's. */
export const runDoctor = (app: ApplicationConfig, checks?: readonly ReadinessCheck[]) =>
  runReadinessChecks('shop', createContext(app), checks);

import type { StepId } from '../../../core/base/step-rules.ts';
import { eventAt, HOME } from '../../core/fixture.ts';

export const started = (step: StepId, seconds: number) =>
  eventAt({ type: 'step-started', by: `step:${step}`, data: { step, region: HOME } }, seconds);

export const retried = (step: StepId, seconds: number) =>
  eventAt({ type: 'step-resumed', by: 'bo', data: { step, choice: 'retry', by: 'bo' } }, seconds);

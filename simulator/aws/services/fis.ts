import * as schemas from '@aws-sdk/client-fis';
import { AwsError, type Call, type Service } from '../service.ts';
import type { ServiceOptions } from './regional/options.ts';

/** An experiment template with one action. */
interface SeedTemplate {
  readonly id: string;
  readonly region: string;
  readonly duration_ms: number;
  /** The alarms of its stop conditions. */
  readonly alarms: readonly string[];
  /** Called when the action takes effect, and when its effect ends. */
  readonly setDisrupted: (isDisrupted: boolean) => void;
}

interface Experiment {
  readonly id: string;
  readonly template: SeedTemplate;
  readonly clientToken: string;
  readonly started_ms: number;
  status: schemas.ExperimentStatus;
  reason: string;
  ended_ms?: number;
}

interface Fis {
  readonly service: Service;
  seedTemplate(template: SeedTemplate): void;
  /** An engaged lever stops the region's experiments and cancels new ones (FIS user guide, "Safety levers"). */
  setSafetyLever(region: string, isEngaged: boolean): void;
  /** Every experiment so far, oldest first. */
  experiments(): readonly Readonly<Experiment>[];
}

/** A guess: AWS does not say how often FIS reads its stop conditions. */
const ALARM_INTERVAL_MS = 10_000;
const isActive = ({ status }: Experiment): boolean => status === 'initiating' || status === 'running';

/**
 * Simulates AWS Fault Injection Service. The states follow the API reference, ExperimentState. The durations and the
 * wording of the reasons are guesses.
 */
export function createFis(
  { clock, environment }: ServiceOptions,
  alarmState: (region: string, name: string) => string | undefined,
): Fis {
  const templates: SeedTemplate[] = [];
  const experiments: Experiment[] = [];
  const engaged = new Set<string>();
  const end = (experiment: Experiment, status: schemas.ExperimentStatus, reason: string): void => {
    Object.assign(experiment, { status, reason, ended_ms: clock.now_ms() });
    experiment.template.setDisrupted(false);
  };
  const restore_ms = (): number => environment.duration_ms('fis.restore', 5_000, 20_000);
  const stop = (experiment: Experiment, reason: string): void => {
    if (!isActive(experiment)) return;
    Object.assign(experiment, { status: 'stopping', reason });
    clock.after(restore_ms(), () => end(experiment, 'stopped', reason));
  };
  const listAlarmStates = ({ region, alarms }: SeedTemplate) => alarms.map((name) => alarmState(region, name));
  const watchAlarms = (experiment: Experiment): void => {
    if (listAlarmStates(experiment.template).includes('ALARM'))
      stop(experiment, 'Experiment halted by stop condition.');
    if (isActive(experiment)) clock.after(ALARM_INTERVAL_MS, () => watchAlarms(experiment));
  };
  const run = (experiment: Experiment): void => {
    const { template } = experiment;
    if (!isActive(experiment)) return;
    if (listAlarmStates(template).some((state) => state !== 'OK')) {
      end(experiment, 'failed', 'Error while handling stop condition: an alarm is not in state OK.');
      return;
    }
    Object.assign(experiment, { status: 'running', reason: 'Experiment is running.' });
    template.setDisrupted(true);
    watchAlarms(experiment);
    clock.after(template.duration_ms + restore_ms(), () => {
      if (isActive(experiment)) end(experiment, 'completed', 'Experiment completed.');
    });
  };
  const start = ({ clientToken = '', experimentTemplateId }: schemas.StartExperimentRequest, { region }: Call) => {
    const template = templates.find((one) => one.id === experimentTemplateId && one.region === region);
    if (template === undefined) throw new AwsError('ResourceNotFoundException', 'Experiment template not found.');
    const known = experiments.find((one) => one.clientToken === clientToken && one.template.region === region);
    if (known?.template === template) return known;
    if (known !== undefined) throw new AwsError('ConflictException', 'The client token belongs to another request.');
    const id = `EXP${String(experiments.length + 1).padStart(12, '0')}`;
    const reason = 'Experiment is initiating.';
    const experiment: Experiment = {
      id,
      template,
      clientToken,
      started_ms: clock.now_ms(),
      status: 'initiating',
      reason,
    };
    experiments.push(experiment);
    if (engaged.has(region)) end(experiment, 'cancelled', 'The safety lever is engaged.');
    else clock.after(environment.duration_ms('fis.initiate', 5_000, 20_000), () => run(experiment));
    return experiment;
  };
  const find = (id: string | undefined, { region }: Call): Experiment => {
    const found = experiments.find((one) => one.id === id && one.template.region === region);
    if (found === undefined) throw new AwsError('ResourceNotFoundException', 'Experiment not found.');
    return found;
  };
  return {
    service: {
      id: 'fis',
      schemas,
      operations: {
        StartExperiment: (input: schemas.StartExperimentRequest, call) => toResponse(start(input, call), call),
        GetExperiment: ({ id }: schemas.GetExperimentRequest, call) => toResponse(find(id, call), call),
        StopExperiment: ({ id }: schemas.StopExperimentRequest, call) => {
          stop(find(id, call), 'Experiment halted by user.');
          return toResponse(find(id, call), call);
        },
      },
    },
    seedTemplate: (template) => void templates.push(template),
    setSafetyLever: (region, isEngaged) => {
      engaged[isEngaged ? 'add' : 'delete'](region);
      for (const one of experiments) if (engaged.has(one.template.region)) stop(one, 'The safety lever is engaged.');
    },
    experiments: () => experiments,
  };
}

const toResponse = (
  { id, template, status, reason, started_ms, ended_ms }: Experiment,
  { region, accountId }: Call,
): schemas.GetExperimentResponse => ({
  experiment: {
    id,
    arn: `arn:aws:fis:${region}:${accountId}:experiment/${id}`,
    experimentTemplateId: template.id,
    state: { status, reason },
    creationTime: new Date(started_ms),
    startTime: new Date(started_ms),
    ...(ended_ms === undefined ? {} : { endTime: new Date(ended_ms) }),
  },
});

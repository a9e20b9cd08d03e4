import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { World } from './world.ts';

/** `put-bucket-replication` is PutBucketReplication in the API. */
const apiName = (typed: string): string =>
  typed.replace(/(?:^|-)([a-z])/g, (_, letter: string) => letter.toUpperCase());

/** A short number is one. An account's id has twelve digits and stays a text. */
const typed = (word: string | undefined): unknown => (/^\d{1,9}$/.test(word ?? '') ? Number(word) : word);

/** Runs an AWS CLI command that Muster printed against the simulator. Supports only S3 and S3 Control. */
export function typeAws(world: World, app: Pick<ApplicationConfig, 'account'>, command: string): void {
  const { id: accountId, services } = world.accounts.of(app);
  const [, service, operation = ''] = command.split(' ');
  const options = [...command.matchAll(/ --([a-z-]+)(?: (?!--)(?:'([^']*)'|(\S+)))?/g)].map(
    ([, name = '', json, word]) =>
      [apiName(name), json === undefined ? typed(word) : (JSON.parse(json) as unknown)] as const,
  );
  const { Region, ...input } = Object.fromEntries(options);
  const region = String(Region);
  const { operations } = service === 's3control' ? services.s3.batch : services.s3.service;
  const call = { clock: world.clock, random: world.random, accountId, region, caller: { name: 'person', region } };
  const run = operations[apiName(operation)];
  if (run === undefined) throw new Error(`The sandbox cannot run ${command}`);
  run(input, call);
}

/** A person runs the commands that Muster prints for a bucket, in order. */
export function typeCopyCommands(
  world: World,
  app: Pick<ApplicationConfig, 'account'>,
  commands: readonly string[],
): void {
  const hasRule = commands.some((command) => command.includes('put-bucket-replication'));
  // A command that only shows the job changes nothing.
  for (const command of commands.filter((one) => !one.includes(' describe-job '))) {
    // Muster says that a new rule needs some minutes before a job can use it.
    if (hasRule && command.includes('create-job')) world.clock.after(300_000, () => typeAws(world, app, command));
    else typeAws(world, app, command);
  }
}

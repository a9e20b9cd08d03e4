import * as v from 'valibot';
import { expect } from 'vitest';
import { MAC_KEY_ALIAS } from '../../../core/base/names.ts';
import { verifyMac } from '../../../lambdas/ledger/macs.ts';
import type { Story } from '../stories/story.ts';
import { importPrevious } from './releases.ts';

/** Returns the beginning of each error that Muster's functions have logged. */
export const listLoggedErrors = ({ world }: Story): string[] =>
  world.lambda.logs.flatMap(({ level, functionName, message }) =>
    level === 'ERROR' ? `${functionName} ${message.slice(0, 400)}` : [],
  );

/** Returns the faults that the previous release's `muster ledger verify` finds. */
async function verifyLedger(story: Story): Promise<string[]> {
  const { verifyAllStreams } =
    await importPrevious<typeof import('../../../cli/ledger/verify.ts')>('cli/ledger/verify.ts');
  const { deployment, services } = story.world;
  const records = story.world.ledger();
  const kms = {
    send: ({ input }: { input: object }) =>
      story.callByHand(deployment.region, services.kms.service, 'VerifyMac', input),
  };

  const { faults, unverifiedReason } = await verifyAllStreams(
    {
      listStreams: async () => [...records.keys()],
      async *readItems(stream) {
        yield (records.get(stream) ?? []).map(({ event, body, mac }) => ({ ...event, body, mac }));
      },
      hasValidMac: (record) => verifyMac(kms as never, `alias/${MAC_KEY_ALIAS}`, record),
    },
    deployment.region,
  );
  return unverifiedReason === undefined ? faults : [...faults, unverifiedReason];
}

/** Returns the steps whose data the previous release would hide. The compiler cannot see that, because the data is `unknown`. */
async function listUnreadableSteps({ world }: Story): Promise<string[]> {
  const { STEP_DEFINITIONS } =
    await importPrevious<typeof import('../../../core/flows/registry.ts')>('core/flows/registry.ts');
  return [...world.ledger().values()].flat().flatMap(({ event: { type, data } }) => {
    if (type !== 'step-done' || data.data === undefined) return [];
    const schema = STEP_DEFINITIONS.find(({ id }) => id === data.step)?.dataSchema;
    return schema === undefined || v.is(schema, data.data) ? [] : data.step;
  });
}

/** Returns the notes and acts that the previous release's `notify` could not draw, if it had fallen behind. */
async function listUnwordedKinds({ world }: Story): Promise<string[]> {
  const { formatNote } = await importPrevious<typeof import('../../../core/wording/notes.ts')>('core/wording/notes.ts');
  const { formatAct } = await importPrevious<typeof import('../../../core/wording/acts.ts')>('core/wording/acts.ts');
  return [...world.ledger().values()].flat().flatMap(({ event: { type, data } }) => {
    if (type === 'step-noted') return formatNote(data.note) ? [] : data.note.kind;
    if (type === 'step-acting' || type === 'fence-acting') return formatAct(data.act) ? [] : data.act.kind;
    return [];
  });
}

/** Expects that the previous release verifies and reads the whole ledger, and that no function of either release has failed. */
export async function expectReadableLedger(story: Story): Promise<void> {
  expect(listLoggedErrors(story)).toEqual([]);
  expect(await verifyLedger(story)).toEqual([]);
  expect(await listUnreadableSteps(story)).toEqual([]);
  expect(await listUnwordedKinds(story)).toEqual([]);
}

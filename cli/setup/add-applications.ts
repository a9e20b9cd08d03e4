import { parse } from 'yaml';
import { printText } from '../../client/layout.ts';
import type { Mode } from '../../core/base/mode.ts';
import { findNearestWord } from '../../core/base/nearest.ts';
import { SETUP_COMMAND } from '../../core/base/printed-commands.ts';
import { STOP_STACK_ID } from '../../core/deploy-check/own-stacks.ts';
import { readDiscovery } from '../discover/discover.ts';
import { NO_ANSWERS, renderDraft } from '../discover/write/write.ts';
import { requireReplaceable } from '../files.ts';
import { promptForDatabases } from '../init/init.ts';
import { InitQuestions } from '../init/init-questions.ts';
import { promptYesOrNo } from '../prompt.ts';
import { requireRegionPair, UsageError } from '../usage.ts';
import { RUN_AGAIN_HINT, type SetupContext, SetupError } from './context.ts';
import type { KeyEdit } from './edit-config.ts';
import { readStacks } from './stacks.ts';

const DISCOVER_COMMAND = 'npx --no-install muster discover --out -';

/** Returns the edits that add these applications to muster.yaml, as discovery drafts them. It writes nothing. */
export async function draftApplications(
  context: SetupContext,
  names: readonly string[],
  mode: Mode,
): Promise<readonly KeyEdit[]> {
  if (names.length === 0) return [];
  const { config, configFile, flags, prompt, target } = context;
  for (const name of names) await requireNewName(context, name, mode);
  const [home, otherHome] = flags.home === undefined ? target.homeRegions : [flags.home];
  if (otherHome !== undefined)
    throw new UsageError(`${configFile} has several homes: add --home ${target.homeRegions.join(' or ')}`);
  const pair = requireRegionPair(
    home,
    target.region,
    flags.home === undefined || target.homeRegions.includes(flags.home),
  );
  if (flags.plan !== true) await requireReplaceable(configFile);

  printText(`${configFile} has no application '${names.join("', '")}', so setup looks in the account.`);
  const discovery = await readDiscovery({ pair, stateFiles: [], isOffline: false });
  if (typeof discovery === 'number') throw new SetupError(`see to what is named above, ${RUN_AGAIN_HINT}`);
  const failures = discovery.failedReads.map(
    ({ action, region, errorText }) => `${action} in ${region} (${errorText})`,
  );
  if (failures.length > 0) throw new SetupError(`a draft needs ${failures.join(', ')}: repair that, ${RUN_AGAIN_HINT}`);

  // The file may have another name for an application than discovery.
  const { drafts } = discovery;
  const records = Object.values(config.applications).map(({ traffic }) => traffic.record);
  const unlisted = drafts.filter(
    ({ traffic: { record } }) => record.kind !== 'known' || !records.includes(record.value),
  );
  const missing = names.find((name) => !unlisted.some((draft) => draft.name === name));
  if (missing !== undefined)
    throw new UsageError(
      `no new application '${missing}' was seen in ${pair.home}`,
      `Those that the file lacks: ${unlisted.map(({ name }) => name).join(', ') || 'none'}. For another home, add --home REGION.`,
    );

  const asked = unlisted.filter(({ name }) => names.includes(name));
  const databases = await promptForDatabases(asked, drafts, {}, new InitQuestions(prompt, [], false));
  const answers = { ...NO_ANSWERS, ...databases, mode, init: { callerPersonId: '', email: undefined } };
  const edits = asked.map((draft) => {
    const text = renderDraft(draft, drafts, answers, discovery).join('\n');
    printText(`\nDraft of ${draft.name}. Check it, above all each CHECK and NOTE:`);
    // People may copy it, so it is not wrapped.
    console.log(text);
    return { path: ['applications', draft.name], value: Object.values(parse(text))[0], text };
  });
  printText(`\nFor what Muster does not move in the whole account, read the notes of ${DISCOVER_COMMAND}`);

  const withCheck = asked.find(({ traffic }) => 'flagCheck' in traffic.strategyDraft);
  if (withCheck && (await readStacks(context)).some(({ id, deployed }) => id === STOP_STACK_ID && !deployed.isMissing))
    throw new SetupError(
      `the stack Stop would replace the health check that ${withCheck.name} has now. Add the draft yourself, with the bucket of your other flags and healthCheckId: pending-${withCheck.name}, ${RUN_AGAIN_HINT}`,
    );
  return edits;
}

/** Throws UsageError unless a person wants to add this application. It costs no discovery, which takes minutes. */
async function requireNewName(
  { config, configFile, flags, prompt }: SetupContext,
  name: string,
  mode: Mode,
): Promise<void> {
  const nearest = findNearestWord(name, Object.keys(config.applications));
  const problem = `${configFile} has no application '${name}'${nearest === undefined ? '' : `; did you mean '${nearest}'?`}`;
  // Someone must read the draft, and its guesses must pass a drill before they can move production.
  const mayDraft = mode === 'drill' && flags.yes !== true && (prompt !== undefined || flags.plan === true);
  if (mayDraft && nearest === undefined) return;
  // A new application may have a similar name, as api2 beside api.
  if (mayDraft && prompt && (await promptYesOrNo(prompt, `${problem}\nIs '${name}' a new application instead?`)))
    return;
  throw new UsageError(
    problem,
    `The file has ${Object.keys(config.applications).join(', ')}. To add one, run ${SETUP_COMMAND} --mode drill NAME at a terminal, without --yes, or copy it from ${DISCOVER_COMMAND}`,
  );
}

import { parse } from 'yaml';
import { printText } from '../../client/layout.ts';
import type { Mode } from '../../core/base/mode.ts';
import { readDiscovery, requireKnownNames } from '../discover/discover.ts';
import { NO_ANSWERS, renderDraft } from '../discover/write/write.ts';
import { promptForDatabases } from '../init/init.ts';
import { InitQuestions } from '../init/init-questions.ts';
import { UsageError } from '../usage.ts';
import { RUN_AGAIN_HINT, type SetupContext, SetupError } from './context.ts';
import type { KeyEdit } from './edit-config.ts';

/** Returns the edits that add these applications to muster.yaml, as discovery drafts them. It writes nothing. */
export async function draftApplications(
  { config, configFile, flags, prompt, target }: SetupContext,
  names: readonly string[],
  mode: Mode,
): Promise<readonly KeyEdit[]> {
  if (names.length === 0) return [];
  // No one reviews a draft under --yes, and its guesses must pass a drill before they can move production.
  if (flags.yes === true || mode === 'move')
    throw new UsageError(
      `${configFile} has no application '${names[0]}': add it at a terminal, with --mode drill and without --yes`,
    );
  const [home = '', otherHome] = flags.home === undefined ? target.homeRegions : [flags.home];
  if (otherHome !== undefined) throw new UsageError(`${configFile} has several homes: add --home REGION`);

  printText(`${configFile} has no application '${names.join("', '")}', so setup looks in the account.`);
  const discovery = await readDiscovery({ pair: { home, standby: target.region }, stateFiles: [], isOffline: false });
  if (typeof discovery === 'number' || discovery.failedReadCount > 0)
    throw new SetupError(`a read failed: npx --no-install muster discover --out - names it, ${RUN_AGAIN_HINT}`);
  const { drafts } = discovery;
  requireKnownNames('--mode', names, [
    ...new Set([...Object.keys(config.applications), ...drafts.map(({ name }) => name)]),
  ]);

  const asked = drafts.filter(({ name }) => names.includes(name));
  const databases = await promptForDatabases(asked, drafts, {}, new InitQuestions(prompt, [], false));
  const answers = { ...NO_ANSWERS, ...databases, mode, init: { callerPersonId: '', email: undefined } };
  return asked.map((draft) => {
    const text = renderDraft(draft, drafts, answers, discovery).join('\n');
    printText(`\nDraft of ${draft.name}. Check it, above all each CHECK and NOTE:`);
    // People may copy it, so it is not wrapped.
    console.log(text);
    return { path: ['applications', draft.name], value: Object.values(parse(text))[0], text };
  });
}

import { printText } from '../../client/layout.ts';
import type { Mode } from '../../core/base/mode.ts';
import { readConfig } from '../config-file.ts';
import { checkCredentials } from '../discover/discover.ts';
import { exists } from '../files.ts';
import { getSignInRegion, promptAndWriteConfig } from '../init/init.ts';
import { HOME_QUESTION } from '../init/init-answers.ts';
import { readHome, readOtherRegion } from '../init/regions.ts';
import { UNNAMED_APPROVERS } from '../placeholders.ts';
import { type Prompt, promptUntilValid } from '../prompt.ts';
import { requireKnownRegion, UsageError } from '../usage.ts';
import { RUN_AGAIN_HINT, SetupError } from './context.ts';

type Regions = Readonly<{ home?: string | undefined; standby?: string | undefined }>;
type DraftFlags = Regions & Readonly<{ config: string; yes?: boolean }>;

/**
 * Drafts a missing muster.yaml in this mode. It asks only what neither the account nor Slack can show, and what cannot
 * wait. Throws SetupError if the draft is not complete.
 */
export async function draftIfMissing(
  args: readonly string[],
  flags: DraftFlags,
  mode: Mode | undefined,
  prompt: Prompt | undefined,
  names: readonly string[],
): Promise<void> {
  // A mistyped --config must not start a second Muster, and no one reviews a draft under --yes.
  const mayDraft = prompt !== undefined && flags.yes !== true && !args.some((word) => word.startsWith('--config'));
  const hasFile = await exists(flags.config);
  if (hasFile || !mayDraft) return requireSameRegions(flags, names);

  for (const side of ['home', 'standby'] as const) if (flags[side] !== undefined) requireKnownRegion(side, flags[side]);
  const identity = await checkCredentials(flags.standby ?? flags.home ?? (await getSignInRegion()));
  if (typeof identity === 'number') throw new SetupError('nothing was written');

  const answers = { mode, ...(await chooseRegions(flags, prompt)), me: '', 'runbook-url': '' };
  const initArgs = [
    ...Object.entries(answers).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value])),
    ...UNNAMED_APPROVERS.flatMap((name) => ['--approver', name]),
  ];
  const status = await promptAndWriteConfig(initArgs, prompt, true);
  if (status !== 0) throw new SetupError(`nothing was deployed: see to what is named above, ${RUN_AGAIN_HINT}`);
}

/** The flags may stay in a command that is repeated, but they change no file. Only a new application may have a new home. */
async function requireSameRegions(
  { config: file, home, standby }: DraftFlags,
  names: readonly string[],
): Promise<void> {
  if (home === undefined && standby === undefined) return;
  const { applications } = await readConfig(file);
  const isAdding = names.some((name) => !Object.hasOwn(applications, name));
  const ofHome = Object.values(applications).filter((app) => isAdding || app.home === (home ?? app.home));
  if (ofHome.some((app) => app.standby === (standby ?? app.standby))) return;
  throw new UsageError(`${file} has other regions: leave out --home and --standby, or delete it for a new draft`);
}

/** Returns the regions that the flags or the account show. A failed read costs a question, and discovery reports it. */
async function chooseRegions({ home, standby }: Regions, prompt: Prompt): Promise<Regions> {
  const findOther = (region: string): Promise<string | undefined> => readOtherRegion(region).catch(() => undefined);
  if (standby !== undefined) return { home: home ?? (await findOther(standby)), standby };
  if (home !== undefined) return { home, standby: await findOther(home) };

  const seen = await readHome(await getSignInRegion()).catch(() => undefined);
  if (seen !== undefined)
    printText(`Home is ${seen.home}, because ${seen.reason}. If that is wrong, press Ctrl-C and add --home REGION.`);
  const askHome = (): Promise<string> => prompt(`${HOME_QUESTION}: `);
  const chosen = seen?.home ?? (await promptUntilValid(askHome, (text) => requireKnownRegion('home', text)));
  return { home: chosen, standby: await findOther(chosen) };
}

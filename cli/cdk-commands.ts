import { appCommand } from './app.ts';
import { packageCommand } from './package.ts';

/** The commands that need the team's copy of the CDK. They load together, because they share nearly all their code. */
export const CDK_COMMANDS = { app: appCommand, package: packageCommand } as const;

import type { Trouble } from '../stage.ts';

/** Aborts a group once its first member is past the point of no return. Drawn instants seldom hit these few seconds. */
export const ABORT_AT_NO_RETURN: Trouble = {
  begin: async (stage, people) => {
    const { applications, clock } = stage.world;
    const hasFirstLeft = (): boolean =>
      applications.some((app) => stage.findOpenOperation(app)?.noReturn !== undefined);
    while (stage.findOpenOperation() !== undefined && !hasFirstLeft()) await clock.sleep(250);

    const operation = stage.findOpenOperation();
    if (operation === undefined) throw new Error('no operation is open');
    await people.abort(operation);
  },
};

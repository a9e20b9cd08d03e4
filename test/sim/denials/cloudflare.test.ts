import { expect, test } from 'vitest';
import { formatDenial } from '../../../sandbox/explorer/faults/denied-calls.ts';
import type { Trouble } from '../../../sandbox/explorer/stage.ts';
import { ROWS } from './rows.ts';
import { playCell } from './sweep.ts';

const NAME = 'the change at Cloudflare';

/** The right ends with the first change, so that `preflight` cannot foresee the refusal. */
const REFUSAL: Trouble = {
  hinders: ['routing'],
  begin: (stage) => {
    const { cloudflare, rules } = stage.world;
    const revoke: (typeof rules)[number] = ({ input }) => {
      if (input['FunctionName'] !== 'muster-cloudflare-set' || cloudflare.revoked.size > 0) return undefined;
      cloudflare.revoked.set('a'.repeat(32), 'write');
      stage.note(formatDenial(NAME));
      return undefined;
    };
    rules.push(revoke);
    return () => {
      rules.splice(rules.indexOf(revoke), 1);
      cloudflare.revoked.clear();
    };
  },
};

test.for(ROWS.filter(({ shape }) => shape === 'Cloudflare'))(
  'a lasting refusal by Cloudflare loses nothing: $move',
  async (row) => expect((await playCell(row, NAME, REFUSAL)).problems).toEqual([]),
);

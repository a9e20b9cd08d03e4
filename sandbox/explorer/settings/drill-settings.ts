import type { DrillConfig } from '../../../core/base/config/drill.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { changeShop } from '../../rehearsal/scenarios/aws.ts';
import { inShop, NO_PARTS } from './define-setting.ts';

const RISKS = ['needs-home', 'standby-seen', 'last-drill', 'test-write'] as const;

const addToDrill =
  (keys: Partial<DrillConfig>) =>
  (config: Config): Config =>
    changeShop(config, (shop) => (shop.drill ? { ...shop, drill: { ...shop.drill, ...keys } } : shop));

export const withoutScaleOut = ({ scaleOut_percent: _, ...drill }: DrillConfig): DrillConfig => drill;

export const DRILL_SETTINGS = {
  /** Sets `drill.host`, with which Muster reaches the standby's application while its listener blocks users. */
  drillHost: {
    values: [false, true],
    fits: (_: unknown, { listener }: Readonly<Record<string, unknown>>): boolean => listener !== undefined,
    configure: addToDrill({ host: 'ready.shop.example.com' }),
  },
  /** Lets a drill start new tasks. */
  drillStarts: { values: [false, false, true], isUnpaired: true, configure: addToDrill({ scaleOut_percent: 25 }) },
  /**
   * Accepts a risk in `readiness.leaveOut`. That changes the verdict. With `last-drill`, no page holds a move. With only
   * `test-write`, the application has no `verify.writeUrl`.
   */
  acceptedRisk: {
    values: [...NO_PARTS, ...RISKS, 'all'],
    isUnpaired: true,
    isDrawnLast: true,
    configure: inShop(({ verify: { writeUrl: _, ...verify } }, value) => ({
      ...(value === 'test-write' && { verify }),
      readiness: {
        leaveOut: RISKS.filter((risk) => value === risk || value === 'all').map((check) => ({ check, why: 'agreed' })),
      },
    })),
  },
} as const;

import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { SeedChanges } from '../../../sandbox/world/seed-changes.ts';
import type { World } from '../../../sandbox/world/world.ts';
import type { ShapeWord } from '../stories/shape.ts';

export type Edit = (app: ApplicationConfig) => Partial<ApplicationConfig>;
/** Does what a fix says. `deploy` edits muster.yaml, and deploys Muster afterwards. */
export type Follow = (world: World, fix: string, deploy: (edit: Edit) => void) => unknown;

export interface AdviceCase {
  /** Home is us-east-1, so no record can be changed once it is lost. */
  readonly shape: readonly ShapeWord[];
  /** The shape of a second application, the blog. */
  readonly neighbour?: readonly ShapeWord[];
  readonly file?: Edit;
  /** An edit of muster.yaml that is deployed after the account was built from `file`. */
  readonly mismatch?: Edit;
  readonly changes?: SeedChanges;
  readonly plant?: (world: World) => unknown;
  /** The beginning of each finding's id, in the order in which people follow the fixes. No finding may remain. */
  readonly follow: readonly (readonly [idPrefix: string, follow: Follow])[];
  /** The gap that readiness must still name under "Not checked". */
  readonly notChecked?: string;
  /** Asserts what users need after the promote, besides a working write. */
  readonly verify?: (world: World) => void;
}

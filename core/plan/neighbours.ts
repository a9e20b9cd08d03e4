import type { TargetGroupOwners } from '../aws/block-rules.ts';
import type { Config } from '../base/config/schema.ts';
import { findSharedResources, type SharedResourceKind } from '../config/shared-resources.ts';

/** Another application that shares an AWS resource with this application. */
export interface ResourceNeighbour {
  readonly application: string;
  readonly kind: SharedResourceKind;
  /** The resource's name in `muster.yaml`. */
  readonly name: string;
  /** The resource's region. Absent if the resource exists in both regions. */
  readonly region?: string;
}

export const listResourceNeighbours = (config: Config, application: string): readonly ResourceNeighbour[] =>
  findSharedResources(config).flatMap(({ kind, name, region, usedBy }) =>
    usedBy.some((usage) => usage.application === application)
      ? usedBy.flatMap((usage) =>
          usage.application === application
            ? []
            : [{ application: usage.application, kind, name, ...(region === undefined ? {} : { region }) }],
        )
      : [],
  );

export const getOtherTargetGroupOwners = (
  { applications }: Pick<Config, 'applications'>,
  application: string,
): TargetGroupOwners =>
  new Map(
    Object.entries(applications)
      .filter(([name]) => name !== application)
      .flatMap(([name, { services, listener }]) =>
        [
          ...services.flatMap(({ home, standby }) => [home.targetGroupArn, standby.targetGroupArn]),
          listener?.activeTargetGroupArn,
        ].flatMap((arn): [string, string][] => (arn === undefined ? [] : [[arn, name]])),
      ),
  );

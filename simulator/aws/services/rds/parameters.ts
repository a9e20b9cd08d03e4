import type { DescribeDBClusterParametersMessage, DescribeDBParametersMessage } from '@aws-sdk/client-rds';
import { AwsError, type Operation } from '../../service.ts';
import { requireGroup } from './groups.ts';
import { records } from './paging.ts';
import type { RdsState } from './state.ts';

type Values = Readonly<Record<string, string>>;

export interface ParameterValues {
  readonly operations: Record<string, Operation>;
  /** Replaces the user-set values in the parameter groups of this name. The values are reported but have no effect. */
  setParameters(region: string, group: string, values: Values): void;
}

export function createParameterValues(state: RdsState): ParameterValues {
  const valuesByGroup = new Map<string, Values>();
  const describe = (
    region: string,
    group: string | undefined,
    input: Omit<DescribeDBParametersMessage, 'DBParameterGroupName'>,
  ): object => {
    if (input.Source !== 'user') throw new AwsError('NotImplemented', 'An engine’s defaults are not simulated');
    requireGroup(state, region, group, 'DBParameterGroupNotFoundFault');
    const values = Object.entries(valuesByGroup.get(`${region}/${group}`) ?? {});
    const { items, marker } = records(values, input.MaxRecords, input.Marker);
    return {
      ...marker,
      Parameters: items.map(([ParameterName, ParameterValue]) => ({ ParameterName, ParameterValue, Source: 'user' })),
    };
  };
  return {
    setParameters: (region, group, values) => void valuesByGroup.set(`${region}/${group}`, values),
    operations: {
      DescribeDBParameters: (input: DescribeDBParametersMessage, { region }) =>
        describe(region, input.DBParameterGroupName, input),
      DescribeDBClusterParameters: (input: DescribeDBClusterParametersMessage, { region }) =>
        describe(region, input.DBClusterParameterGroupName, input),
    },
  };
}

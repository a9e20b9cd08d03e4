import { describe, expect, test } from 'vitest';
import {
  formatHomeInstancesSetting,
  isAutoscaledReplica,
  listPermittedInstancePatterns,
  listUnpermittedInstances,
} from '../../../core/aws/aurora-instances.ts';

const DATABASE = { home: 'shop-use1' };
const IDS = ['shop-use1-1', 'shopstack-dbwriter2462cc03', 'application-autoscaling-1f2e', 'shop-use10'];

describe('Aurora instances that Muster may delete and recreate', () => {
  test('permits only instances that are named after the cluster or listed in `homeInstances`', () => {
    expect(listUnpermittedInstances(DATABASE, IDS)).toEqual(IDS.slice(1));
    const named = { ...DATABASE, homeInstances: ['ShopStack-DbWriter2462CC03', 'application-autoscaling-*'] };
    expect(listUnpermittedInstances(named, IDS)).toEqual(['shop-use10']);
    expect(listPermittedInstancePatterns(named)).toContain('shopstack-dbwriter2462cc03');
  });
  test('does not permit an instance whose name merely contains the cluster’s name', () => {
    const foreign = ['old-shop-use1-1', 'shop-use1', 'my-application-autoscaling-1f2e'];
    const named = { ...DATABASE, homeInstances: ['application-autoscaling-*', 'writer'] };
    expect(listUnpermittedInstances(named, [...foreign, 'writer-2'])).toEqual([...foreign, 'writer-2']);
    expect([...foreign, 'application-1', 'application-autoscaling-1f2e'].filter(isAutoscaledReplica)).toEqual([
      'application-autoscaling-1f2e',
    ]);
  });
  test('suggests a `homeInstances` line that covers every unpermitted instance', () => {
    const line = formatHomeInstancesSetting(DATABASE, listUnpermittedInstances(DATABASE, IDS));
    expect(line).toBe("homeInstances: ['shopstack-dbwriter2462cc03', 'application-autoscaling-*', 'shop-use10']");
  });
});

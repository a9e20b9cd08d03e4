import { isBucketVariable, listBucketNames } from '../../aws/bucket-names.ts';
import {
  type CheckContext,
  fail,
  findAccepted,
  markNotChecked,
  PASS,
  type ReadinessCheck,
  warn,
} from '../../checks/check.ts';
import { markDeployment } from '../../checks/withheld-deployments.ts';
import type { Container } from '../../compute/containers.ts';
import { dropUnresolvedNames, mayChangeVariables } from '../../compute/env-references.ts';
import { checkEachService } from '../../compute/read-containers.ts';
import { listStoresOfKind } from '../../data/stores.ts';

/** A variable of the standby that names home's bucket of a pair in `data`. */
interface HomeBucket {
  readonly variable: string;
  readonly home: string;
  readonly standby: string;
  /** The task may name the standby's copy too, and choose by itself. */
  readonly mayBeUnused: boolean;
}

/** An audit without a file only guesses the pairs, and discovery warns of home's buckets there. */
const listPairs = ({ app, isDiscovered }: CheckContext) => (isDiscovered ? [] : listStoresOfKind(app, 's3-bucket'));

const isBucketName = (name: string): boolean => isBucketVariable(name) && /bucket/i.test(name);

/** A driver may blank the values of variables. */
const listBlankBuckets = (containers: readonly Container[]): readonly string[] =>
  containers.flatMap(({ environment }) =>
    environment.flatMap(({ name, value }) => (value === '' && isBucketName(name) ? name : [])),
  );

export function findHomeBuckets(context: CheckContext, containers: readonly Container[]): readonly HomeBucket[] {
  const variables = containers.flatMap(({ environment }) => environment);
  const mayHideCopy =
    mayChangeVariables(context.app) ||
    containers.some(({ secrets }) => secrets.some(({ name }) => isBucketName(name))) ||
    listBlankBuckets(containers).length > 0;

  return listPairs(context).flatMap(({ home, standby }) => {
    const namesCopy = variables.some(({ value }) => value.split(/\.s3[.-]|[^\w.-]/).includes(standby));
    const names = variables
      .filter(({ name, value }) => listBucketNames(name, dropUnresolvedNames(value)).includes(home))
      .map(({ name }) => name);
    return [...new Set(names)].map((variable) => ({ variable, home, standby, mayBeUnused: namesCopy || mayHideCopy }));
  });
}

export const bucketNamesCheck: ReadinessCheck = {
  id: 'bucket-names',
  place: { partKind: 'service', side: 'standby' },
  title: 'Buckets that the standby’s services name',
  why: 'A task that names only home’s bucket can neither read nor store files while home is lost, although the standby has a copy.',
  run: async (context) => {
    const { app } = context;
    if (listPairs(context).length === 0) return [];

    return checkEachService(context, 'standby', async ({ containers }, service) => {
      const findings = findHomeBuckets(context, containers).map(({ variable, home, standby, mayBeUnused }) => {
        const name = `${service.name}/${variable}`;
        const id = `home-bucket ${name} ${home}`;
        const effect = mayBeUnused ? 'and if the task uses that one,' : 'and none names its copy, so';
        const what = `the variable ${variable} of ${service.name} in ${app.standby} names the bucket ${home} in ${app.home}, ${effect} requests for files fail while that region is lost`;
        const fix = `point it at ${standby}. If that is intended, add ${name} to readiness.accept`;
        return findAccepted(app, name, id) ?? markDeployment(app.standby, (mayBeUnused ? warn : fail)(id, what, fix));
      });

      const blanks = listBlankBuckets(containers).map((name) =>
        markNotChecked(`the bucket in the variable ${name} of ${service.name}, which shows no value`),
      );
      return containers.length > 0 && findings.length + blanks.length === 0 ? [PASS] : [...findings, ...blanks];
    });
  },
};

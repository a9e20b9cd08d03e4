import { S3Client } from '@aws-sdk/client-s3';
import { expect, test } from 'vitest';
import { STREAM_KINDS } from '../../../core/base/streams.ts';
import { listAllTruncations } from '../../../lambdas/ledger/truncation.ts';
import { fakeAws } from '../aws.ts';
import { createMemoryLedger } from '../memory-ledger.ts';

test.each([...STREAM_KINDS.map((kind) => `${kind}#us-west-2#gone`), 'watch#us-west-2#gone/page'])(
  'the daily archive check finds that %s is lost',
  async (stream) => {
    const ledger = createMemoryLedger({ now: () => '2026-11-20T03:00:00.000Z' });
    const folder = `${stream.replaceAll('#', '/')}/`;
    fakeAws({
      ListObjectsV2: ({ Prefix, Delimiter }: { Prefix: string; Delimiter?: string }) => {
        if (!folder.startsWith(Prefix)) return {};
        return Delimiter
          ? { CommonPrefixes: [{ Prefix: folder }] }
          : { Contents: [{ Key: `${folder}000001-insert.json` }] };
      },
    });
    const s3 = new S3Client({ region: 'us-west-2' });
    expect(await listAllTruncations({ s3, bucket: 'archive', ledger }, 'us-west-2')).toEqual([
      `${stream}: events after 0 are in the archive and not in the table`,
    ]);
  },
);

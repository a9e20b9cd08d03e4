import { afterEach, expect, test, vi } from 'vitest';
import { zipFunction } from '../../../infra/terraform/zip.ts';
import { unzip } from '../unzip.ts';

const CODE = 'exports.handler = () => "é";';
const archive = Buffer.from(zipFunction(Buffer.from(CODE)));

afterEach(() => vi.unstubAllEnvs());

test('an archive holds the code in a file that all may read, with a fixed time', () => {
  // The offsets are those of the central directory's header (PKWARE, "APPNOTE.TXT", 4.3.12).
  const header = archive.subarray(archive.indexOf('PK\x01\x02'));

  expect(unzip(archive)).toBe(CODE);
  expect({ system: header[5], mode: header.readUInt16LE(40), time: header.readUInt32LE(12) }).toEqual({
    system: 3,
    mode: 0o100644,
    time: 0x0022_6000,
  });
});

test.each(['Pacific/Kiritimati', 'Pacific/Pago_Pago', 'Asia/Kathmandu'])(
  'an archive has the same bytes in %s',
  (zone) => {
    vi.stubEnv('TZ', zone);
    expect(new Date().getTimezoneOffset()).not.toBe(0);
    expect(Buffer.from(zipFunction(Buffer.from(CODE)))).toEqual(archive);
  },
);

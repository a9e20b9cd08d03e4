import { crc32, deflateRawSync } from 'node:zlib';

/** The mode -rw-r--r--, because Lambda needs the file to be readable by all. */
const FILE_MODE = 0o100644;
/** 1 January 1980, the earliest date in the ZIP format. A fixed date makes the archive reproducible. */
const DOS_EPOCH_DATE = 0x0021;

/** Creates a ZIP archive of one file, for uploading a function's code (PKWARE, "APPNOTE.TXT", 4.3). */
export function createZip(name: string, contents: Buffer): Buffer {
  const fileNameBytes = Buffer.from(name);
  const compressed = deflateRawSync(contents, { level: 9 });
  // The fields from "version needed" to "extra field length", which the local and the central header share.
  const commonHeader = Buffer.alloc(26);
  commonHeader.writeUInt16LE(20, 0);
  commonHeader.writeUInt16LE(8, 4);
  commonHeader.writeUInt16LE(DOS_EPOCH_DATE, 8);
  commonHeader.writeUInt32LE(crc32(contents), 10);
  commonHeader.writeUInt32LE(compressed.length, 14);
  commonHeader.writeUInt32LE(contents.length, 18);
  commonHeader.writeUInt16LE(fileNameBytes.length, 22);
  const localEntry = Buffer.concat([Buffer.from('PK\x03\x04'), commonHeader, fileNameBytes, compressed]);
  const centralFields = Buffer.alloc(14);
  centralFields.writeUInt32LE(FILE_MODE * 0x10000, 6);
  // "Version made by" is 3 (Unix), so that extractors apply the file mode.
  const centralHeader = Buffer.concat([
    Buffer.from('PK\x01\x02\x14\x03', 'latin1'),
    commonHeader,
    centralFields,
    fileNameBytes,
  ]);
  const endRecord = Buffer.alloc(18);
  endRecord.writeUInt16LE(1, 4);
  endRecord.writeUInt16LE(1, 6);
  endRecord.writeUInt32LE(centralHeader.length, 8);
  endRecord.writeUInt32LE(localEntry.length, 12);
  return Buffer.concat([localEntry, centralHeader, Buffer.from('PK\x05\x06'), endRecord]);
}

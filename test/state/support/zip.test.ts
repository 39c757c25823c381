import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readZipEntries } from '../../../source/state/support/zip.ts';

/** Of Python's zipfile: a folder, three files, one with an escape in its name, and a comment with a signature in it. */
const archive = Buffer.from(
  'UEsDBBQAAAAIAFEleF13TKUcCwAAABUAAAAXAAAAMTkyLjE2OC4xLjEwMi9kbWVzZy5sb2fLTi3KS83hykahAFBLAwQUAAAACABRJXhdAAAAAAIAAAAAAAAAGwAAADE5Mi4xNjguMS4xMDIvc2VydmljZS1sb2dzLwMAUEsDBBQAAAAIAFEleF2DFtyMAwAAAAEAAAAjAAAAMTkyLjE2OC4xLjEwMi9zZXJ2aWNlLWxvZ3MvZXRjZC5sb2erAABQSwMEFAAACAgAUSV4XRUm2/sDAAAAAQAAAA0AAADDpMO2G1szMW0udHh0qwQAUEsBAhQDFAAAAAgAUSV4XXdMpRwLAAAAFQAAABcAAAAAAAAAAAAAAIABAAAAADE5Mi4xNjguMS4xMDIvZG1lc2cubG9nUEsBAhQDFAAAAAgAUSV4XQAAAAACAAAAAAAAABsAAAAAAAAAAAAQAP1BQAAAADE5Mi4xNjguMS4xMDIvc2VydmljZS1sb2dzL1BLAQIUAxQAAAAIAFEleF2DFtyMAwAAAAEAAAAjAAAAAAAAAAAAAACAAXsAAAAxOTIuMTY4LjEuMTAyL3NlcnZpY2UtbG9ncy9ldGNkLmxvZ1BLAQIUAxQAAAgIAFEleF0VJtv7AwAAAAEAAAANAAAAAAAAAAAAAACAAb8AAADDpMO2G1szMW0udHh0UEsFBgAAAAAEAAQAGgEAAO0AAAARAFBLBQYgaW4gYSBjb21tZW50',
  'base64',
);

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-test-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function entriesOf(bytes: Uint8Array): ReturnType<typeof readZipEntries> {
  const file = path.join(folder, 'a.zip');
  writeFileSync(file, bytes);
  return readZipEntries(file);
}

it('lists the entries of an archive, with sanitized names', async () => {
  expect(await entriesOf(archive)).toEqual([
    { name: '192.168.1.102/dmesg.log', size: 21 },
    { name: '192.168.1.102/service-logs/etcd.log', size: 1 },
    { name: 'äö.txt', size: 1 },
  ]);
});

it('returns an empty list for an empty archive', async () => {
  expect(await entriesOf(Buffer.from(`PK\u0005\u0006${'\0'.repeat(18)}`))).toEqual([]);
});

it.each([
  ['nothing', Buffer.alloc(0)],
  ['something encrypted', Buffer.from('age-encryption.org/v1\n-> X25519 abc')],
  ['noise', Buffer.alloc(100_000, 0x50)],
  ['an end without its beginning', archive.subarray(300)],
])('returns null for %s', async (_, bytes) => {
  expect(await entriesOf(bytes)).toBeNull();
});

it('terminates without throwing, whichever byte is corrupted', async () => {
  for (let at = 0; at < archive.length; at += 1) {
    for (const value of [0, 0xff]) {
      const bytes = Buffer.from(archive);
      bytes[at] = value;
      const entries = await entriesOf(bytes);
      expect(entries === null || entries.length <= 4).toBe(true);
    }
  }
});

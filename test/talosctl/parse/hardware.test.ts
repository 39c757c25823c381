import { describe, expect, it } from 'vitest';
import type { ReadingName } from '../../../source/domain/base/freshness.ts';
import { getReadingDefinition, readingsByName } from '../../../source/talosctl/readings/table.ts';
import { readRecordings, recordedValues, recordedVersions } from '../../helpers/recordings.ts';

const ryzen = '192.168.1.101';
const three = [ryzen, '192.168.1.102', '192.168.1.103'];

function read(name: ReadingName, stdout: string, asked: readonly string[] = [ryzen]) {
  const part = getReadingDefinition(name);
  if (part.kind !== 'read') throw new Error(`${name} is not read`);
  return part.reader([]).parse(stdout, asked, () => true, 0);
}

const oneValue = (name: ReadingName, stdout: string): unknown => read(name, stdout).values.get(ryzen);

function recorded(version: string, start: string): string {
  const found = readRecordings(version, 'healthy').find(({ argv }) => argv.join(' ').startsWith(start));
  if (!found) throw new Error(`not recorded: ${start}`);
  return found.stdout;
}

/** One resource as `get -o json` prints it. */
const resource = (id: string, spec: unknown): string =>
  JSON.stringify({ node: ryzen, metadata: { id, version: 1 }, spec });

describe.each(recordedVersions())('with talosctl %s', (version) => {
  it('parses the system information and memory modules', () => {
    expect(oneValue('systemInformation', recorded(version, 'get systeminformation'))).toMatchObject({
      manufacturer: 'ASUS',
      product: 'System Product Name',
    });
    const dimm = {
      bytes: 32 * 1024 ** 3,
      manufacturer: 'G Skill Intl',
      product: 'F4-3600C18-32GTZN',
      megatransfers: 3600,
    };
    expect(oneValue('memoryModules', recorded(version, 'get memorymodules'))).toEqual([
      { slot: 'DIMM_A1', ...dimm },
      { slot: 'DIMM_B1', ...dimm },
    ]);
  });

  it('parses the time status, time check and load average', () => {
    expect(oneValue('timeStatus', recorded(version, 'get timestatus'))).toEqual({
      synced: true,
      syncDisabled: false,
    });
    expect(oneValue('loadAverage', recorded(version, 'read /proc/loadavg'))).toEqual(recordedValues(version).load);
    const { values, garbage } = read('timeCheck', recorded(version, 'time'), three);
    expect([...values.keys()].sort()).toEqual(three);
    expect(garbage).toBe(false);
    for (const value of values.values()) {
      expect(value).toEqual({ server: 'time.cloudflare.com', aheadMs: expect.closeTo(0, 2) });
    }
  });

  it('requests processors by their full type name, because `cpus` is ambiguous', () => {
    const { argv, stderr } = readRecordings(version, 'healthy').find((one) => one.argv[1] === 'cpus') ?? {
      argv: [],
      stderr: '',
    };
    expect(argv).toContain('cpus');
    expect(stderr).toContain('is ambiguous');
    expect(readingsByName.processors.reader([]).command).toContain('processors.hardware.talos.dev');
  });
});

describe('the time check', () => {
  const row = (own: string, server: string): string =>
    `NODE            NTP-SERVER   NODE-TIME${' '.repeat(Math.max(0, own.length - 6))}NTP-SERVER-TIME\n${ryzen}   a.server     ${own}   ${server}\n`;

  it.each([
    ['2026-11-23 05:02:59.5 +0000 UTC', '2026-11-23 05:02:59 +0000 UTC', 500],
    ['2026-11-23 05:02:59.000000001 +0000 UTC', '2026-11-23 05:03:00 +0000 UTC', -999.999999],
    ['2026-11-23 07:02:59.25 +0200 CEST', '2026-11-23 05:02:58.25 +0000 UTC', 1000],
  ])('computes the offset between %s and %s', (own, server, aheadMs) => {
    expect(oneValue('timeCheck', row(own, server))).toEqual({ server: 'a.server', aheadMs });
  });

  it('skips invalid timestamps', () => {
    for (const own of ['yesterday', '2026-13-45 99:99:99 +0000 UTC', '\u001b[31m', '-'.repeat(70_000)]) {
      expect(oneValue('timeCheck', row(own, '2026-11-23 05:03:00 +0000 UTC'))).toBeUndefined();
    }
    expect(read('timeCheck', '').values.size).toBe(0);
  });
});

describe('hardware values', () => {
  it('are null if the firmware reports nothing or a placeholder', () => {
    const spec = { manufacturer: 'To Be Filled By O.E.M.', productName: '', version: 'Default string' };
    expect(oneValue('systemInformation', resource('systeminformation', spec))).toEqual({
      manufacturer: null,
      product: null,
      version: null,
      serial: null,
    });
    expect(oneValue('memoryModules', resource('DIMM 1', { productName: 'None', manufacturer: null }))).toEqual([
      { slot: 'DIMM 1', bytes: null, product: null, manufacturer: null, megatransfers: null },
    ]);
    expect(oneValue('processors', '')).toEqual([]);
    expect(oneValue('systemInformation', '')).toBeNull();
  });

  it('are sanitized, and reported as unreadable if they have the wrong type', () => {
    const evil = '\u001b]0;title\u0007\u202Ered\nline';
    const reported = oneValue('processors', resource('CPU-0', { socket: evil, productName: evil, coreCount: 4 }));
    expect(JSON.stringify(reported)).not.toMatch(/\\u001b|\\u0007|\u202e|\\n/);
    expect(reported).toMatchObject([{ cores: 4, threads: null }]);
    const { unreadable } = read('processors', resource('CPU-0', { coreCount: 'many' }));
    expect(unreadable.get(ryzen)).toContain('coreCount');
  });

  it.each(['', '\n', 'no load\n', '1 2\n', 'NaN NaN NaN 1/2 3\n', '<html>'])(
    'omit the load average for the invalid output %j',
    (text) => {
      expect(oneValue('loadAverage', text)).toBeUndefined();
    },
  );
});

import { describe, expect, it } from 'vitest';
import { parseParentPid, parseProcessRow } from '../../../source/talosctl/parse/processes.ts';
import { parseProcesses } from '../../../source/talosctl/parsers.ts';
import { readRecordings, recordedValues, recordedVersions } from '../../helpers/recordings.ts';

const node = '192.168.1.101';

describe.each(recordedVersions())('processes of talosctl %s', (version) => {
  it('are read as recorded', () => {
    const recording = readRecordings(version, 'healthy').find(({ argv }) => argv[0] === 'processes');
    const { values, garbage } = parseProcesses(recording?.stdout ?? '', [node], () => true, 0);
    expect(garbage).toBe(false);
    expect(values.get(node)).toHaveLength(13);
    expect(values.get(node)?.[0]).toEqual({
      pid: 5173,
      state: 'S',
      threads: 16,
      cpuSeconds: recordedValues(version).nginxCpuSeconds,
      virtualBytes: 3_500_000_000,
      residentBytes: 218_000_000,
      label: null,
      command: 'nginx: master process',
    });
    expect(values.get(node)?.at(-1)).toMatchObject({ pid: 1, command: '/sbin/init' });
  });
});

describe('a process row', () => {
  const row = { PID: '7', STATE: 'S', THREADS: '2', 'CPU-TIME': '1.50', RESMEM: '', VIRTMEM: '1 PB' };

  it('may lack optional values', () => {
    expect(parseProcessRow(row)).toMatchObject({
      residentBytes: null,
      virtualBytes: 1e15,
      label: null,
      command: '',
    });
    expect(parseProcessRow({ ...row, LABEL: 'system_u:system_r:init_t:s0' })?.label).toBe(
      'system_u:system_r:init_t:s0',
    );
  });

  it('is rejected without a valid PID, and has its command sanitized', () => {
    expect(parseProcessRow({ ...row, PID: 'x' })).toBeNull();
    expect(parseProcessRow({ ...row, PID: '-1' })).toBeNull();
    expect(parseProcessRow({})).toBeNull();
    expect(parseProcessRow({ ...row, COMMAND: '\x1b[2Jevil\x07' })?.command).toBe('evil');
  });
});

describe('the parent PID', () => {
  it('is parsed even if the process name contains spaces or parentheses', () => {
    expect(parseParentPid('42 (kubelet) S 17 42 42 0 -1')).toBe(17);
    expect(parseParentPid('42 (a) S 9) (b c) R 18 42')).toBe(18);
  });

  it('is null for PID 1 and for invalid input', () => {
    expect(parseParentPid('1 (init) S 0 1 1')).toBeNull();
    expect(parseParentPid('')).toBeNull();
    expect(parseParentPid('garbage ) x y z')).toBeNull();
  });
});

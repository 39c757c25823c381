import { describe, expect, it } from 'vitest';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { readRecordings, recordedVersions } from '../../helpers/recordings.ts';
import { notTold, partValue, reported, sheetOf, sheetText, stale } from '../../helpers/tabs.tsx';

const read = (stdout: string) => reported(partValue({ reading: 'events', args: [] }, stdout));

/** What ryzen alone would have told. */
function recorded(version: string): string {
  const all = readRecordings(version, 'healthy').find(({ argv }) => argv[0] === 'events')?.stdout ?? '';
  const [header, ...lines] = all.split('\n');
  const own = lines.flatMap((line, at) => (line.startsWith('192.168.1.101') ? [line, lines[at + 1]] : []));
  return [header, ...own, ''].join('\n');
}

describe.each(recordedVersions())('events with talosctl %s', (version) => {
  it('are listed newest first', () => {
    expect(
      sheetText(sheetOf('events', { [getReadingRequestKey('events')]: read(recorded(version)) })),
    ).toMatchSnapshot();
  });
});

it('includes the year in the timestamp of an old event', () => {
  const id = `${(Date.parse('2025-03-04T12:00:00Z') / 1000).toString(2).padStart(32, '0')}${'0'.repeat(68)}`;
  const letters = (id.match(/.{5}/g) ?? []).map((bits) => Number.parseInt(bits, 2).toString(32)).join('');
  const stdout = `192.168.1.101   ${letters}   talos/runtime/machine.SequenceEvent\n                boot                   START\n`;
  const [section] = sheetOf('events', { [getReadingRequestKey('events')]: read(stdout) }).sections;
  expect(section?.rows[0]?.cells[0]).toMatch(/^2025-03-04 \d\d:00$/);
});

describe('error and warning events', () => {
  const event = (id: string, kind: string, second: string) =>
    `192.168.1.101   dc0epd1ksduesmerp3${id}   talos/runtime/machine.${kind}\n                ${second}\n`;
  const stdout =
    event('s0', 'ServiceStateEvent', 'kubelet                FAILED: exit code 1') +
    event('s1', 'MachineStatusEvent', 'RUNNING                ready: false, unmet conditions: [services]') +
    event('s2', 'ConfigValidationErrorEvent', 'error                  machine.type: unknown');

  it('are marked with a severity symbol', () => {
    const [section] = sheetOf('events', { [getReadingRequestKey('events')]: read(stdout) }).sections;
    expect(section?.rows.map(({ cells, tone }) => `${tone} ${cells[1]}: ${cells[3]}`)).toEqual([
      'blocked config error: ✖ machine.type: unknown',
      'warning machine: ▲ ready: false, unmet conditions: [services]',
      'blocked service: ✖ FAILED: exit code 1',
    ]);
  });

  it('are kept when the stream ends, with a note that it is being retried', () => {
    const sheet = sheetOf('events', { [getReadingRequestKey('events')]: stale(read(stdout), 'the node went away') });
    expect(sheet.notes.map(({ text }) => text)).toEqual(['▲ the event stream has ended; retrying every few seconds']);
    expect(sheet.sections[0]?.rows).toHaveLength(3);
    expect(sheetOf('events', { [getReadingRequestKey('events')]: notTold('no-route', 'x') }).notes).toHaveLength(1);
  });
});

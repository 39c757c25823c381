import { describe, expect, it } from 'vitest';
import {
  createEventLineParser,
  initialEventsParserState,
  parseEventsChunk,
  parseEventTime,
} from '../../../source/talosctl/parse/events.ts';
import { isOfNewerLab, readRecordings, recordedVersions } from '../../helpers/recordings.ts';

const recorded = (version: string, scenario: string) => {
  const recording = readRecordings(version, scenario).find(({ argv }) => argv[0] === 'events');
  if (!recording) throw new Error(`no events of ${version}/${scenario}`);
  return recording.stdout.split('\n');
};

describe.each(recordedVersions())('the events recorded with %s', (version) => {
  it('are parsed into node, kind, subject and message', () => {
    const events = createEventLineParser().push(recorded(version, 'healthy'));
    expect(events).toHaveLength(15);
    expect(new Set(events.map(({ node }) => node))).toEqual(
      new Set(['192.168.1.101', '192.168.1.102', '192.168.1.103']),
    );
    expect(events.filter(({ node }) => node === '192.168.1.101').slice(3)).toMatchObject([
      {
        node: '192.168.1.101',
        kind: 'ServiceStateEvent',
        subject: 'kubelet',
        message: 'RUNNING: Health check successful',
      },
      {
        node: '192.168.1.101',
        kind: 'MachineStatusEvent',
        subject: 'RUNNING',
        message: 'ready: true, unmet conditions: []',
      },
    ]);
  });

  it('come only from the responding nodes if one is down', () => {
    const events = createEventLineParser().push(recorded(version, 'node-down'));
    expect(new Set(events.map(({ node }) => node))).toEqual(new Set(['192.168.1.101', '192.168.1.102']));
  });
});

describe('the lines of an event', () => {
  const first = '192.168.1.101   dc0epd1ksduesmerp3sg   talos/runtime/machine.ServiceStateEvent';
  const second = '                kubelet                PREPARING: Running pre state';

  it('may come one by one', () => {
    const reader = createEventLineParser();
    expect(reader.push([first])).toEqual([]);
    expect(reader.push([second])).toHaveLength(1);
  });

  it.each([
    ['without the NODE column', first.slice(16), second, { node: null, subject: 'kubelet' }],
    ['with an actor', `${first}   5a1b`, second, { node: '192.168.1.101', subject: 'kubelet' }],
    ['without a message', first, '                kubelet', { subject: 'kubelet', message: '' }],
    [
      'with control sequences',
      first,
      '                kube\u001b[31mlet                \u001b]0;x\u0007FAILED: no',
      { subject: 'kubelet', message: 'FAILED: no' },
    ],
  ])('%s are parsed as an event', (_, one, two, event) => {
    expect(createEventLineParser().push([one, two])).toMatchObject([event]);
  });

  it('include an ID that encodes the time', () => {
    const [event] = createEventLineParser().push([first, second]);
    expect(event?.id).toBe('dc0epd1ksduesmerp3sg');
    expect(new Date(parseEventTime('dc0epd1ksduesmerp3sg')).toISOString()).toBe('2026-11-21T00:58:28.000Z');
  });

  it('are still parsed when surrounded by garbage', () => {
    const garbage = ['NODE   ID   EVENT', second, '', '{"x": 1}', first, first, second, second];
    expect(createEventLineParser().push(garbage)).toHaveLength(1);
  });
});

describe.each(recordedVersions())('the events of talosctl %s', (version) => {
  const stdout =
    readRecordings(version, 'healthy').find(({ argv }) => argv.join(' ').startsWith('events --tail 5'))?.stdout ?? '';

  it('are each parsed with a timestamp', () => {
    const { events, rest } = parseEventsChunk(initialEventsParserState, stdout);
    expect(events).toHaveLength(15);
    expect(rest).toBe('');
    const last = events.at(-1);
    expect(last).toMatchObject({ kind: 'MachineStatusEvent', subject: 'RUNNING' });
    expect(last?.message).toBe('ready: true, unmet conditions: []');
    expect(new Date(last?.at ?? 0).toISOString()).toMatch(
      isOfNewerLab(version) ? /^2027-01-0\dT/ : /^2026-1[12]-\d\dT/,
    );
  });

  it('are the same for any chunk size', () => {
    const whole = parseEventsChunk(initialEventsParserState, stdout).events;
    for (const size of [1, 3, 50, 97]) {
      let read = initialEventsParserState;
      for (let at = 0; at < stdout.length; at += size) read = parseEventsChunk(read, stdout.slice(at, at + size));
      expect(read.events).toEqual(whole);
    }
  });
});

describe('hostile events', () => {
  const id = 'dc0epd1ksduesmerp3sg';
  const first = `192.168.1.101   ${id}   talos/runtime/machine.ServiceStateEvent\n`;

  it('are sanitized and deduplicated', () => {
    const event = `${first}                kubelet                FAILED: \u001b[2J\u0007x\n`;
    const { events } = parseEventsChunk(parseEventsChunk(initialEventsParserState, event), event);
    expect(events.map(({ message }) => message)).toEqual(['FAILED: x']);
  });

  it('are skipped if they are malformed', () => {
    const noise = 'NODE   ID\n\u0000\u001b]0;x\u0007\n   \nno event\n';
    expect(parseEventsChunk(initialEventsParserState, noise).events).toEqual([]);
    expect(parseEventsChunk(initialEventsParserState, `${first}${noise}${first}`).events).toEqual([]);
  });

  it('are not buffered without limit if a line never ends', () => {
    expect(parseEventsChunk(initialEventsParserState, 'x'.repeat(100_000)).rest).toBe('');
  });
});

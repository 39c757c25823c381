import { describe, expect, it } from 'vitest';
import { createEventLogSource, createServiceLogSource } from '../../../source/domain/logs/source.ts';
import { explainLogStreamEnd, parseNodeLogError } from '../../../source/state/logs/log-interruptions.ts';
import { ended } from '../../helpers/log-lab.ts';
import { readRecordings } from '../../helpers/recordings.ts';

const kubelet = createServiceLogSource('192.168.1.101', 'kubelet');
const versions = ['v1.13.3', 'v1.9.5', 'v1.6.4'];

describe('explainLogStreamEnd', () => {
  it.each([
    ['healthy', 'nosuch', 'kubelet has no log yet; retrying from time to time'],
    ['endpoint-dead', 'kubelet', 'no response from 127.0.0.9; trying again'],
    ['cert-expired', 'kubelet', 'no response from 192.168.1.101; trying again'],
    ['node-down', 'kubelet', 'no response from 192.168.1.103; trying again'],
  ])('explains the error recorded in the scenario %s, for every version', (scenario, service, error) => {
    for (const version of versions) {
      const failed = readRecordings(version, scenario).find(
        ({ argv, exitCode }) => argv[0] === 'logs' && argv[1] === service && exitCode === 1,
      );
      expect(explainLogStreamEnd(ended(failed?.stderr), kubelet)?.error).toBe(error);
    }
  });

  it('explains the recorded dmesg error of a node that is down', () => {
    for (const version of versions) {
      const failed = readRecordings(version, 'node-down').find(({ argv }) => argv[0] === 'dmesg');
      expect(explainLogStreamEnd(ended(failed?.stderr), kubelet)?.error).toBe(
        'no response from 192.168.1.103; trying again',
      );
    }
  });

  it.each([
    ['', 'the log has ended; trying again', false],
    ['something else\n', 'something else; trying again', false],
    [
      'ERROR: rpc error: code = PermissionDenied desc = not authorized\n',
      'the role of this talosconfig is not allowed to read logs (not authorized)',
      true,
    ],
  ])('explains the stderr %j', (stderr, error, slow) => {
    expect(explainLogStreamEnd(ended(stderr, 0), kubelet)).toEqual({ error, slow });
  });

  it('reports that the role is not allowed to receive events', () => {
    const stderr = 'rpc error: code = PermissionDenied desc = not authorized\n';
    expect(explainLogStreamEnd(ended(stderr), createEventLogSource('a'))?.error).toContain(
      'is not allowed to receive events',
    );
  });

  it('reports that talosctl cannot be started, and returns null for a canceled stream', () => {
    const failure = {
      kind: 'talosctl-missing',
      message: 'cannot start talosctl',
      hint: 'install it',
    } as const;
    expect(explainLogStreamEnd({ ...ended(), failure }, kubelet)?.error).toBe('cannot start talosctl; trying again');
    const cancelled = { kind: 'cancelled', message: 'ended', hint: null } as const;
    expect(explainLogStreamEnd({ ...ended(), failure: cancelled }, kubelet)).toBeNull();
  });
});

describe('parseNodeLogError', () => {
  const sources = [101, 102, 103].map((last) => createServiceLogSource(`192.168.1.${last}`, 'kubelet'));

  it.each(versions)('identifies the node by the address in the dial error, as recorded with %s', (version) => {
    const recording = readRecordings(version, 'node-down').find(({ argv }) => argv.join(' ').includes('-f --tail 1'));
    const line = (recording?.stderr ?? '').split('\n').find((one) => one.startsWith('ERROR')) ?? '';
    const said = parseNodeLogError(line, sources);
    expect(said?.isNamed).toBe(true);
    expect(sources.filter((source) => said?.appliesTo(source))).toEqual([sources[2]]);
    expect(said?.toInterruption(sources[2] ?? kubelet).error).toBe('no response from 192.168.1.103; trying again');
  });

  it('marks an error without a node as unnamed, and ignores other lines', () => {
    const line = 'ERROR: rpc error: code = NotFound desc = log "etcd" was not registered';
    expect(parseNodeLogError(line, sources)).toMatchObject({ isNamed: false });
    expect(parseNodeLogError('Signal received, aborting, press Ctrl+C once again…', sources)).toBeNull();
    expect(parseNodeLogError('', sources)).toBeNull();
  });
});

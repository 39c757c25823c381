import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { ContactStatus, TalosService } from '../../../source/domain/cluster/nodes/node.ts';
import {
  listLogSignals,
  listNodeSignals,
  listServiceWarnings,
} from '../../../source/domain/comparison/machine-signals.ts';
import { SignalRecord } from '../../../source/domain/comparison/record.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { ryzen } from './compare-lab.ts';
import { every, judgeAt, step } from './signal-lab.ts';

it.each<[Partial<TalosService>, Partial<TalosService>, string]>([
  [{}, { state: 'Waiting' }, 'crash,warning'],
  [{}, { health: 'Fail', message: 'Health check failed: connection refused' }, 'warning'],
  [{}, { health: 'Fail', message: 'Health check failed: context deadline exceeded' }, 'notice'],
  [{ state: 'Waiting' }, { state: 'Failed' }, 'warning'],
  [{ id: 'other' }, { state: 'Waiting' }, 'warning'],
  [{}, { state: 'Finished' }, ''],
  [{ health: 'Fail' }, {}, ''],
])('a Talos service that goes from %j to %j gives the signals "%s"', (before, now, kinds) => {
  const cri: TalosService = { id: 'cri', state: 'Running', health: 'OK', message: '', changedAt: null };
  const services = [{ ...cri, ...now }];
  const exits = listNodeSignals(
    homelabNode('intel', { services: [{ ...cri, ...before }] }),
    homelabNode('intel', { services }),
  );
  expect([...exits, ...listServiceWarnings(services)].map(({ kind }) => kind).join()).toBe(kinds);
});

describe('a node that responds again', () => {
  const node = homelabNode('intel');
  const failing = (failures: number, error: object) => ({
    ...node,
    contact: { state: 'failing', since: 0, failures, error: { message: 'why', hint: null, ...error } } as ContactStatus,
  });

  it.each([
    ['a refused connection', 1, failing(1, { kind: 'unreachable' })],
    ['two timeouts', 1, failing(2, { kind: 'timeout' })],
    ['one timeout', 0, failing(1, { kind: 'timeout' })],
    ["its endpoint's failure", 0, failing(2, { kind: 'endpoint' })],
    ['a busy time of this computer', 0, failing(2, { kind: 'timeout', isLocal: true })],
    ['a response', 0, node],
  ])('after %s gives %i signals', (_, count, before) => {
    expect(listNodeSignals(before, node)).toMatchObject(
      Array(count).fill({ kind: 'unready', text: 'it stopped responding: why' }),
    );
    expect(listNodeSignals(before, before)).toEqual([]);
  });
});

describe('the kernel log', () => {
  const at = '[2026-12-28T23:25:16.000000000Z]';
  const talos = (text: string) => `user: warning: ${at}: [talos] ${text}`;
  const list = (...kernelLog: string[]) => listLogSignals(ryzen({ kernelLog }).diagnosed).map(([signal]) => signal);

  it.each([
    [
      `kern:     err: ${at}: SQUASHFS error: zstd decompression error: 20`,
      { kind: 'warning', brief: 'the kernel keeps logging errors' },
    ],
    [
      `kern:     err: ${at}: audit: rate limit exceeded`,
      { kind: 'notice', text: 'the kernel logged: audit: rate limit exceeded' },
    ],
    [
      talos(
        'controller failed {"component": "controller-runtime", "controller": "k8s.NodeApplyController", "error": "no such node"}',
      ),
      {
        kind: 'warning',
        signature: 'talos k8s.NodeApplyController',
        text: "Talos' k8s.NodeApplyController failed: no such node",
      },
    ],
    [
      talos('service[apid](Waiting): Error running Containerd(apid), going to restart forever: exit code 2'),
      {
        signature: 'talos apid',
        brief: 'the service apid keeps failing',
        text: expect.stringMatching(/^the service apid failed: Error running/),
      },
    ],
  ])('has a signal in %s', (line, signal) => {
    expect(list(line)).toMatchObject([{ source: 'log', ...signal }]);
  });

  it('has none in warnings, health checks and routine lines', () => {
    const lines = [
      `kern: warning: ${at}: eth0: link is slow`,
      talos('service[cri](Running): Health check failed: context deadline exceeded'),
      talos('assigned address {"component": "controller-runtime", "controller": "network.AddressSpecController"}'),
    ];
    expect(list(...lines)).toEqual([]);
  });

  it('of a real boot holds the run for the one controller that never recovers, and for none of the others', () => {
    const text = gunzipSync(
      readFileSync(join(import.meta.dirname, '../../fixtures/real-vm/boot-dmesg.txt.gz')),
    ).toString();
    const errors = listLogSignals(ryzen({ kernelLog: text.split('\n') }).diagnosed);
    const readyAt = Date.parse('2026-12-28T23:26:45Z') / 1000;
    function judgeAfter(seconds: number): readonly string[] {
      const now = readyAt + seconds;
      const record = new SignalRecord(() => undefined, 0);
      record.addLog(
        'intel',
        errors.filter(([, loggedAt]) => loggedAt <= now * 1000),
        now * 1000,
      );
      const { signals, logsReadAt } = record.current;
      const found = judgeAt(now, [], { signals, logsReadAt, steps: [step('intel', readyAt - 200, readyAt)] });
      return found.map(({ verdict, brief }) => `${verdict}: ${brief}`);
    }
    const sbom = "Talos' runtime.SBOMItemController keeps failing";
    expect(judgeAfter(1)).toHaveLength(4);
    expect(new Set(every(5, 30, 295).flatMap(judgeAfter))).toEqual(new Set([`settling: ${sbom}`]));
    expect(judgeAfter(400)).toEqual([`worse: ${sbom}`]);
  });
});

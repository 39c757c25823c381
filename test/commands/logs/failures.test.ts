import { describe, expect, it } from 'vitest';
import { describeLogFailures, listFailedReadings } from '../../../source/commands/logs/failures.ts';
import type { LogReadResult } from '../../../source/commands/logs/read-log.ts';
import { createServiceLogSource } from '../../../source/domain/logs/source.ts';

const missing = { kind: 'other', hint: null, connection: false, isFromNode: true } as const;
const reading = (address: string, name: string, message: string | null): LogReadResult => ({
  source: createServiceLogSource(address, name),
  failure: message === null ? null : { ...missing, message },
});
const absent = 'log "etcd" was not registered';
const services = ['apid', 'etcd', 'kubelet'];

const notes = (readings: readonly LogReadResult[]) =>
  describeLogFailures(
    readings,
    (address) => `node ${address}`,
    async () => services,
  );

describe('listFailedReadings', () => {
  it('ignores a missing log that another node has, but not an unreachable node', () => {
    expect(listFailedReadings([reading('a', 'etcd', null), reading('b', 'etcd', absent)])).toEqual([]);
    const lost = reading('b', 'etcd', 'no route to host');
    expect(listFailedReadings([reading('a', 'etcd', null), lost])).toEqual([lost]);
  });

  it('includes a log that is missing on every node', () => {
    const all = [reading('a', 'etcd', absent), reading('b', 'etcd', absent), reading('a', 'apid', null)];
    expect(listFailedReadings(all)).toEqual(all.slice(0, 2));
  });
});

describe('failure messages', () => {
  it("give each node's reason, and each hint only once", async () => {
    const failure = { ...missing, message: 'expired certificate', hint: 'make a new one' };
    const expired = ['a', 'b'].map((address) => ({ source: createServiceLogSource(address, 'apid'), failure }));
    expect(await notes(expired)).toEqual([
      'node a apid: expired certificate',
      'node b apid: expired certificate',
      '→ make a new one',
    ]);
  });

  it('report a log that no node has in one line, and suggest a similar name', async () => {
    const nowhere = ['a', 'b', 'c'].map((address) => reading(address, 'etdc', absent));
    expect(await notes(nowhere)).toEqual(['no node has a log "etdc": did you mean etcd?']);
    expect(await notes(nowhere.slice(0, 1))).toEqual(['node a has no log "etdc": did you mean etcd?']);
    expect(await notes([reading('a', 'kublet', absent)])).toEqual([
      'node a has no log "kublet": did you mean kubelet?',
    ]);
    expect(await notes([reading('a', 'coredns', absent)])).toEqual([
      'node a has no log "coredns"; for Kubernetes containers: -k coredns',
    ]);
    // It is one, and has not been written.
    expect(await notes([reading('a', 'etcd', absent)])).toEqual(['node a has no log "etcd"']);
    expect(await notes([reading('a', 'etcd', absent), reading('b', 'etcd', 'no route')])).toEqual([
      'node b etcd: no route',
      'no responding node has a log "etcd"',
    ]);
  });

  it('name the nodes that lack a log, or count them if there are more than five', async () => {
    const few = [reading('a', 'etcd', null), reading('b', 'etcd', absent)];
    expect(await notes(few)).toEqual(['etcd: no such log on node b']);
    const many = ['b', 'c', 'd', 'e', 'f', 'g'].map((address) => reading(address, 'etcd', absent));
    const [there] = few;
    expect(there && (await notes([there, ...many.slice(0, 5)]))).toEqual([
      'etcd: no such log on node b, node c, node d, node e, node f',
    ]);
    expect(there && (await notes([there, ...many]))).toEqual(['etcd: no such log on 6 nodes']);
  });
});

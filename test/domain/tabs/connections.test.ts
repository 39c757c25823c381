import { describe, expect, it } from 'vitest';
import {
  type Connection,
  countSocketStates,
  findServerPort,
  getListeningPorts,
  groupByPort,
  groupByRemoteAddress,
  sortConnections,
} from '../../../source/domain/tabs/connections.ts';

const end = (text: string) => {
  const at = text.lastIndexOf(':');
  const port = text.slice(at + 1);
  return { address: text.slice(0, at), port: port === '*' ? null : Number(port) };
};

const socket = (protocol: string, local: string, remote: string, state: string | null): Connection => ({
  protocol,
  local: end(local),
  remote: end(remote),
  state,
  receiveQueue: 0,
  sendQueue: 0,
  program: null,
});

const api = socket('tcp6', ':::6443', ':::*', 'LISTEN');
const overlay = socket('udp', '0.0.0.0:4789', '0.0.0.0:*', null);
const visitor = socket('tcp', '10.0.0.1:6443', '10.0.0.2:50000', 'ESTABLISHED');
const own = socket('tcp', '10.0.0.1:50001', '10.0.0.2:6443', 'ESTABLISHED');
const silent = socket('tcp', '10.0.0.1:41000', '10.0.0.3:443', 'SYN_SENT');
const all = [silent, own, visitor, overlay, api];

it("derives a connection's purpose from the server port, not the ephemeral port", () => {
  const listened = getListeningPorts(all);
  expect(findServerPort(visitor, listened)).toEqual({
    direction: 'in',
    protocol: 'tcp',
    port: 6443,
    purpose: 'Kubernetes API',
  });
  expect(findServerPort(own, listened)).toMatchObject({ direction: 'out', port: 6443 });
  expect(findServerPort(silent, listened)).toMatchObject({ direction: 'out', port: 443, purpose: null });
});

it('counts sockets by state, most frequent first, with stateless listeners as LISTEN', () => {
  expect(countSocketStates(all)).toEqual([
    ['ESTABLISHED', 2],
    ['LISTEN', 2],
    ['SYN_SENT', 1],
  ]);
});

it('sorts listening sockets first', () => {
  expect(sortConnections(all)).toEqual([overlay, api, own, visitor, silent]);
});

describe('grouping connections', () => {
  it('by port lists listening ports before outgoing ones', () => {
    const groups = groupByPort(all).map(({ key, connections, listeners, unanswered }) => [
      key,
      connections.length,
      listeners.length,
      unanswered,
    ]);
    expect(groups).toEqual([
      ['in udp 4789', 0, 1, 0],
      ['in tcp 6443', 1, 1, 0],
      ['out tcp 443', 1, 0, 1],
      ['out tcp 6443', 1, 0, 0],
    ]);
  });

  it('by remote address lists the address with the most connections first', () => {
    const groups = groupByRemoteAddress(all).map(({ address, connections, ports }) => [
      address,
      connections.length,
      ports.map(({ direction }) => direction),
    ]);
    expect(groups).toEqual([
      ['10.0.0.2', 2, ['out', 'in']],
      ['10.0.0.3', 1, ['out']],
    ]);
  });

  it('includes every connection exactly once', () => {
    const many = Array.from({ length: 3000 }, (_, at) =>
      socket('tcp', '10.0.0.1:6443', `10.1.${Math.floor(at / 250)}.${at % 250}:40000`, 'ESTABLISHED'),
    );
    const [group] = groupByPort([api, ...many]);
    expect(group?.connections).toHaveLength(3000);
    expect(groupByRemoteAddress([api, ...many])).toHaveLength(3000);
  });
});

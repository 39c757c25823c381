import { describe, expect, it } from 'vitest';
import * as parsers from '../../../source/talosctl/parsers.ts';
import { tabReadings } from '../../../source/talosctl/readings/tabs.ts';

const node = '192.168.1.101';

const lists = {
  'image list': [parsers.parseImages, 'NODE   IMAGE   DIGEST   SIZE   CREATED'],
  'image list, for a plan': [parsers.parseImageNames, 'NODE   IMAGE   DIGEST   SIZE   LABELS   CREATED'],
  containers: [parsers.parseContainerRows, 'NODE   NAMESPACE   ID   IMAGE   PID   STATUS'],
  'containers, for their logs': [parsers.parseContainerLogSources, 'NODE   NAMESPACE   ID   IMAGE   PID   STATUS'],
  stats: [parsers.parseContainerStats, 'NODE   NAMESPACE   ID   MEMORY(MB)   CPU'],
  netstat: [parsers.parseConnections, 'NODE   Proto   Recv-Q   Send-Q   Local Address   Foreign Address   State'],
  get: [tabReadings.resourceTable.reader(['members']).parse, 'NODE   NAMESPACE   TYPE   ID   VERSION'],
} as const;

describe.each(Object.entries(lists))('an empty list of `%s`', (_, [parse, header]) => {
  // talosctl 1.13 and newer print some headers with the first row only.
  it.each([
    ['a header', `${header}\n`],
    ['nothing', ''],
  ])('is recognized if talosctl prints %s', (_, printed) => {
    const { values, garbage } = parse(printed, [node, 'other'], (one) => one === node, 0);
    expect(garbage).toBe(false);
    const value = values.get(node);
    expect(Array.isArray(value) ? value : value && 'rows' in value && value.rows).toEqual([]);
    // One that did not answer may have any.
    expect(values.has('other')).toBe(false);
  });

  it('is not assumed for truncated or unknown output', () => {
    expect(parse(`${header}\n${node}   `, [node], () => true, 0).garbage).toBe(true);
    expect(parse('something else\n', [node], () => true, 0)).toMatchObject({
      values: new Map(),
      garbage: true,
    });
  });
});

it('a service that was never started has no events', () => {
  const { parse } = tabReadings.serviceEvents.reader(['etcd']);
  const printed = `NODE     ${node}\nID       etcd\nSTATE    Initialized\nHEALTH   ?\n`;
  expect(parse(printed, [node], () => true, 0).values.get(node)).toEqual([]);
});

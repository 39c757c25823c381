import { describe, expect, it } from 'vitest';
import {
  buildTabJsonOutput,
  buildTabTextOutput,
  type LoadedTabRequest,
  type NodeTabReadings,
} from '../../../source/commands/tabs/output.ts';
import type { Mount } from '../../../source/domain/talos/file-systems.ts';
import type { TabName } from '../../../source/views/sheet.ts';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { initialTabChoices } from '../../../source/views/tabs/tab.ts';
import { tabsByName } from '../../../source/views/tabs/tabs.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { inSource } from '../../helpers/in-source.ts';
import { failingContact, homelabNode, makeNode, readAt } from '../../helpers/nodes.ts';
import { notTold, type Readings, reported } from '../../helpers/tabs.tsx';

const forTab = (tab: TabName) => ({ tab, definition: tabsByName[tab] });
const command: LoadedTabRequest = { ...forTab('disks'), section: null, choices: initialTabChoices, nodes: [] };
const cluster = clusterOf(homelabNodes);

const ephemeral: Mount = {
  device: '/dev/sda4',
  place: '/var',
  totalBytes: 1e11,
  availableBytes: 4e9,
  usedPercent: 96,
};
const away = notTold('no-route', 'no route to host');
const old = notTold('unimplemented', 'Talos v1.13.1 does not have this: it was removed in 1.8');

const of = (node: NodeTabReadings['node'], readings: Readings): NodeTabReadings => ({
  node,
  state: { address: node.address, readings },
});
const whole = of(makeNode('10.0.0.1', { hostname: '节点一号' }), {
  [getReadingRequestKey('mounts')]: reported([ephemeral]),
  [getReadingRequestKey('disks')]: reported([]),
  [getReadingRequestKey('volumes')]: reported([]),
  [getReadingRequestKey('diskTable')]: old,
});
const inPart = of(homelabNode('intel'), {
  [getReadingRequestKey('mounts')]: reported([ephemeral]),
  [getReadingRequestKey('disks')]: notTold('permission', 'not authorized'),
  [getReadingRequestKey('volumes')]: notTold('permission', 'not authorized'),
});
const silent = of(homelabNode('m1mac'), {
  [getReadingRequestKey('mounts')]: away,
  [getReadingRequestKey('disks')]: away,
});

describe('the output of a tab command', () => {
  it('has one table per section, with each read error listed once below', () => {
    expect(buildTabTextOutput([whole, inPart, silent], command, cluster, readAt)).toMatchInlineSnapshot(`
      {
        "exitCode": 1,
        "text": "Disks
      节点一号  no disks
      intel     – could not be read

      Mounts
      NODE      MOUNTED ON  USED    SIZE    AVAILABLE  FILESYSTEM
      节点一号  /var        ✖ 96 %  100 GB  4.0 GB     /dev/sda4
      intel     /var        ✖ 96 %  100 GB  4.0 GB     /dev/sda4

      Talos volumes
      节点一号  no volumes
      intel     – could not be read

      intel: get disks, get volumestatus could not be read: not authorized
      m1mac: could not be read: no route to host
      → Check its power, its console, and whether its port 50000 is reachable.
      ",
      }
    `);
  });

  it('is one object with --json', () => {
    const { text, exitCode } = buildTabJsonOutput([whole, inPart, silent], command, cluster, readAt);
    expect(exitCode).toBe(1);
    expect(JSON.parse(text)).toMatchObject({
      schema: 1,
      nodes: [
        {
          hostname: '节点一号',
          told: { disks: [], mounts: [{ places: ['/var'], fullness: 'full' }] },
          errors: [],
        },
        { hostname: 'intel', told: { disks: null, volumes: null }, errors: [{ part: 'disks' }, {}] },
        { hostname: 'm1mac', told: { mounts: null }, errors: [{ kind: 'no-route' }, {}] },
      ],
    });
  });

  describe('when connections were read both with and without programs', () => {
    const plain = { protocol: 'tcp', program: null };
    const named = { protocol: 'tcp', program: { pid: 7, name: 'etcd' } };
    const late = notTold('timeout', 'timed out');
    const without = getReadingRequestKey('connections');
    const withPrograms = getReadingRequestKey('connections', '--programs');

    it.each([
      ['with programs last', { [without]: reported([plain]), [withPrograms]: reported([named]) }, [named]],
      ['with programs first', { [withPrograms]: reported([named]), [without]: reported([plain]) }, [named]],
      ['programs unknown', { [without]: reported([plain]), [withPrograms]: late }, [plain]],
      ['only programs known', { [withPrograms]: reported([named]), [without]: late }, [named]],
      ['nothing known', { [without]: late, [withPrograms]: late }, null],
    ])('uses the most detailed response, regardless of order: %s', (_, readings, connections) => {
      const asked: LoadedTabRequest = { ...command, ...forTab('network') };
      const { text } = buildTabJsonOutput([of(homelabNode('ryzen'), readings)], asked, cluster, readAt);
      expect(JSON.parse(text).nodes[0].told).toEqual({ connections });
    });
  });

  it.each([
    [[whole], 0],
    [[whole, inPart], 1],
    [[silent], 2],
  ])('has an exit code that reflects how much could be read (case %#)', (nodes, exitCode) => {
    expect(buildTabTextOutput(nodes, command, cluster, readAt).exitCode).toBe(exitCode);
    expect(buildTabJsonOutput(nodes, command, cluster, readAt).exitCode).toBe(exitCode);
  });

  it("explains that the node's Talos does not know the requested resource", () => {
    const get: LoadedTabRequest = {
      ...command,
      ...forTab('resources'),
      choices: { ...initialTabChoices, resources: { ...initialTabChoices.resources, type: 'nosuch' } },
    };
    const reason = 'resource "nosuch" is not registered';
    const asked = of(homelabNode('ryzen'), {
      [getReadingRequestKey('resourceTable', 'nosuch')]: notTold('unimplemented', reason),
    });
    const { text, exitCode } = buildTabTextOutput([asked], get, cluster, readAt);
    expect(text).toBe(`ryzen: could not be read: ${reason}\n`);
    expect(exitCode).toBe(2);
    expect(JSON.parse(buildTabJsonOutput([asked], get, cluster, readAt).text).nodes[0].errors).toMatchObject([
      { part: 'resourceTable nosuch', kind: 'unimplemented', message: reason },
    ]);
  });

  it('lists a node that does not respond as a problem in diagnostics', () => {
    const intel = of(homelabNode('intel'), { [getReadingRequestKey('mounts')]: reported([]) });
    const dead = of(homelabNode('m1mac', {}, { contact: failingContact(3) }), {
      [getReadingRequestKey('mounts')]: away,
    });
    const { text, exitCode } = buildTabTextOutput(
      [intel, dead],
      { ...command, ...forTab('diagnostics') },
      cluster,
      readAt,
    );
    expect(text).toMatch(/^m1mac {2}✖ not responding: /m);
    expect(text).not.toContain(inSource('no problems found'));
    expect(exitCode).toBe(1);
  });

  it('names each node when their "no problems found" messages differ', () => {
    const intel = homelabNode('intel');
    const ryzen = homelabNode('ryzen');
    const nodes = [
      of(intel, { [getReadingRequestKey('mounts')]: reported([]) }),
      of(ryzen, {
        [getReadingRequestKey('mounts')]: reported([]),
        [getReadingRequestKey('links')]: notTold('timeout', 'late'),
      }),
    ];
    const { text } = buildTabTextOutput(nodes, { ...command, ...forTab('diagnostics') }, cluster, readAt);
    expect(text).toMatch(/^intel {2}no problems found in the available data; /m);
    expect(text).toMatch(/^ryzen {2}no problems found in the available data; /m);
  });

  it('says that a configuration is hidden if its secrets cannot be masked', () => {
    const config: LoadedTabRequest = { ...command, ...forTab('configuration') };
    const unreadable = { [getReadingRequestKey('machineConfiguration')]: reported({ whole: ['a: [b'], hidden: null }) };
    const nodes = [of(homelabNode('ryzen'), unreadable)];
    expect(buildTabTextOutput(nodes, config, cluster, readAt).text).toMatch(/^hidden, because its secrets /);
    expect(buildTabJsonOutput(nodes, config, cluster, readAt).text).toContain('"machineConfiguration": null');
  });

  it('has one YAML document per node for configurations', () => {
    const config: LoadedTabRequest = { ...command, ...forTab('configuration') };
    const shown = { [getReadingRequestKey('machineConfiguration')]: reported({ whole: ['a: 1'], hidden: ['a: 1'] }) };
    const nodes = (['ryzen', 'intel'] as const).map((name) => of(homelabNode(name), shown));
    expect(buildTabTextOutput(nodes, config, cluster, readAt).text).toBe('# ryzen\na: 1\n---\n# intel\na: 1\n');
  });

  it('groups nodes that failed for the same reason', () => {
    const denied = { [getReadingRequestKey('mounts')]: notTold('permission', 'not authorized') };
    const textOf = (count: number) =>
      buildTabTextOutput(
        Array.from({ length: count }, (_, at) => of(makeNode(`10.0.0.${at}`, { hostname: `n${at}` }), denied)),
        command,
        cluster,
        readAt,
      ).text;
    expect(textOf(2)).toBe('n0, n1: could not be read: not authorized\n');
    expect(textOf(500)).toBe('500 of 500 nodes: could not be read: not authorized\n');
  });

  it('reports a flag unknown to talosctl as a failure, not as an empty result', () => {
    const readings = {
      [getReadingRequestKey('images', 'cri')]: notTold('unimplemented', 'unknown flag: --namespace'),
      [getReadingRequestKey('pods')]: reported([]),
    };
    const { text, exitCode } = buildTabTextOutput(
      [of(homelabNode('ryzen'), readings)],
      { ...command, ...forTab('images') },
      cluster,
      readAt,
    );
    expect(text).toBe(
      '– unknown flag: --namespace\n\nryzen: image list --namespace cri could not be read: unknown flag: --namespace\n',
    );
    expect(exitCode).toBe(1);
  });
});

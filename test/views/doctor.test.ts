import { describe, expect, it } from 'vitest';
import { buildReportText } from '../../source/commands/views/output.ts';
import { doctorReport, doctorView } from '../../source/views/doctor.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../helpers/doctor.ts';
import { pastChange } from '../helpers/history.ts';
import { failingContact, homelabNode, readAt } from '../helpers/nodes.ts';

const inputOf = (wanted: Case, nodes: readonly string[] = []) => ({
  ...doctorInput(wanted),
  nodes,
  now: readAt,
});

const dead = clusterOf([
  homelabNode('ryzen'),
  homelabNode('intel'),
  homelabNode('m1mac', {}, { contact: failingContact(3) }),
]);
const peer = { name: 'm1mac', state: 'down', handshakeAt: readAt };

describe('the doctor page', () => {
  it('is short if nothing is wrong, and says what was checked and what was not', () => {
    const input = inputOf({});
    expect(doctorView.verdict(input)).toEqual({ text: 'Nothing is wrong.', mood: 'done' });
    expect(doctorView.rows(input)).toEqual([]);
    expect(doctorView.waiting(input)).toMatchObject([
      { label: 'checked', text: expect.stringMatching(/^3 nodes, \d+ checks .*doctor --checks/) },
      { label: 'not checked', text: expect.stringContaining('logs of applications') },
    ]);
  });

  it('says it is too early to assess a node that is still rebooting', () => {
    const contact = { ...failingContact(3), since: readAt - 120_000 };
    const cluster = clusterOf([homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac', {}, { contact })]);
    const input = inputOf({
      cluster,
      changes: [pastChange(readAt - 180_000, addresses.m1mac, 'reboot')],
    });
    const { text } = buildReportText(doctorReport, input);
    expect(text).toMatch(/^doctor: too early to assess 1 node; nothing else is wrong$/m);
    expect(text).toMatch(/^starting: m1mac: /m);
    expect(doctorReport.exitCode(input)).toBe(0);
  });

  it('lists consequences under their cause', () => {
    const { rows } = doctorView.table(inputOf({ cluster: dead, read: { ryzen: { kubeSpanPeers: [peer] } } }));
    expect(rows.map(({ cells }) => cells[0])).toEqual([
      expect.stringMatching(/^✖ m1mac: not responding/),
      '  ↳ ryzen: KubeSpan has no connection to m1mac',
    ]);
  });
});

describe('the doctor command', () => {
  it('exits with 0 if healthy, 1 for problems, and 2 if no node responds', () => {
    expect(doctorReport.exitCode(inputOf({}))).toBe(0);
    expect(doctorReport.exitCode(inputOf({ cluster: dead }))).toBe(1);
    const nobody = clusterOf(homelabNodes.map((node) => ({ ...node, contact: failingContact(3) })));
    expect(doctorReport.exitCode(inputOf({ cluster: nobody }))).toBe(2);
  });

  it('exits with 1 and a warning if the cluster was not fully read', () => {
    const input = inputOf({});
    const cut = { ...input, viewState: { ...input.viewState, readAt: null } };
    expect(doctorReport.exitCode(cut)).toBe(1);
    expect(doctorReport.warnings?.(cut)).toHaveLength(1);
    expect(doctorReport.warnings?.(input)).toEqual([]);
  });

  it('says once that nothing is wrong', () => {
    for (const nodes of [[], ['192.168.1.101']]) {
      const { text } = buildReportText(doctorReport, inputOf({}, nodes));
      expect(text.match(/nothing is wrong/g)).toHaveLength(1);
    }
  });

  it('reports since as null in JSON for an event without a timestamp', () => {
    const event = { namespace: 'media', object: 'Job/web', reason: 'BackoffLimitExceeded', message: '', at: null };
    const input = inputOf({ warnings: { status: 'ok', value: [event], at: readAt } });
    expect(JSON.stringify(doctorReport.json(input))).toContain('"since":null');
  });

  it('only prints what concerns the named nodes', () => {
    const all = inputOf({ cluster: dead }, ['192.168.1.101']);
    expect(doctorReport.sections(all)[0]?.rows).toEqual([]);
  });

  it('shows a consequence’s evidence if the cause has none', () => {
    const input = inputOf({ cluster: dead, read: { ryzen: { kubeSpanPeers: [{ ...peer, state: 'unknown' }] } } });
    const cluster = { ...dead, etcdMembers: { status: 'loading' } } as const;
    expect(buildReportText(doctorReport, { ...input, cluster }).text).toMatch(/↳ ryzen: KubeSpan.*\n +state +unknown/);
  });

  it('outputs problems with their node addresses and names as JSON', () => {
    const json = JSON.parse(JSON.stringify(doctorReport.json(inputOf({ cluster: dead }))));
    expect(json.troubles).toMatchObject([{ name: 'not-responding', nodes: ['192.168.1.103'], names: ['m1mac'] }]);
  });
});

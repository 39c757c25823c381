import { describe, expect, it } from 'vitest';
import { buildNodesJsonOutput, buildNodesTableOutput } from '../../source/commands/nodes/run.ts';
import { buildReportText } from '../../source/commands/views/output.ts';
import { formatUnboundStep } from '../../source/domain/advice/actions.ts';
import { listReleaseBadgeVariants } from '../../source/domain/releases/notices.ts';
import { builtInReleases } from '../../source/domain/talos/releases.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { selectReleaseNotices } from '../../source/state/release-notices.ts';
import { fitHeaderParts, practiceHeaderPart, selectHeader } from '../../source/ui/format/header.ts';
import { doctorReport, doctorView } from '../../source/views/doctor.ts';
import { duePatchLines, summarizeDueReleases } from '../../source/views/releases.ts';
import { securityTab } from '../../source/views/tabs/security-tab.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { doctorInput } from '../helpers/doctor.ts';
import { readAt } from '../helpers/nodes.ts';
import { releases } from '../helpers/releases.ts';
import { tabInput } from '../helpers/tabs.tsx';

const behind = clusterOf(homelabNodes, { releases });
const withdrawn = { ...behind, releases: { ...releases, withdrawn: ['v1.13.1'] } };
const muted = { ...withdrawn, mutedKinds: ['behind', 'withdrawn', 'unsupported'] };
const sentence = 'v1.13.1 was withdrawn and is at least 8 patches behind v1.13.9 (built-in list of 2026-08-31)';

const placed = (state: ClusterState, columns: number, isPractice = false) =>
  fitHeaderParts([...(isPractice ? [practiceHeaderPart('PRACTICE')] : []), ...selectHeader(state).parts], columns);
const talosIn = (...given: Parameters<typeof placed>) => placed(...given).find(({ kind }) => kind === 'talos')?.text;

describe('the header', () => {
  it('shows as much release information as fits', () => {
    expect(talosIn(behind, 80)).toBe('Talos v1.13.1 ↑ v1.13.9');
    expect(talosIn(withdrawn, 75)).toBe('Talos v1.13.1 withdrawn');
    expect(talosIn(withdrawn, 120)).toBe('Talos v1.13.1 withdrawn ↑ v1.13.9');
    expect(talosIn(withdrawn, 75, true)).toBe('Talos v1.13.1');
  });

  it('points an unsupported release to a newer one, without a warning', () => {
    const unsupported = { ...behind, releases: { ...builtInReleases, withdrawn: [] } };
    expect(talosIn(unsupported, 200)).toMatch(/^Talos v1.13.1 ↑ v[\d.]+$/);
  });

  it('keeps its words whatever the latency of the jump host', () => {
    const words = (latency: string, columns: number) =>
      fitHeaderParts(
        [...selectHeader(behind).parts, { kind: 'jump host', side: 'left', text: 'through jump', latency }],
        columns,
      ).map(({ text }) => text.replace(/\d+ ms/, 'N ms'));
    for (let columns = 60; columns <= 200; columns += 1)
      expect(words(', 1200 ms', columns)).toEqual(words(', 9 ms', columns));
    expect(words(', 9 ms', 200)).toContain('through jump, N ms');
  });

  it('shows no arrow if the newer version does not fit', () => {
    expect(talosIn(behind, 69)).toBe('Talos v1.13.1');
  });

  it('keeps the word "withdrawn" as the terminal gets wider, and marks it as a warning', () => {
    for (let columns = 80; columns <= 200; columns += 1) expect(talosIn(withdrawn, columns)).toContain('withdrawn');
    const warnings = (state: ClusterState) => placed(state, 120).flatMap((one) => (one.isWarning ? one.kind : []));
    expect([withdrawn, behind, muted].map(warnings)).toEqual([['talos'], [], []]);
  });

  it('still shows a withdrawal if only "behind" is muted', () => {
    expect(talosIn({ ...withdrawn, mutedKinds: ['behind'] }, 80)).toContain('withdrawn');
    expect(talosIn(muted, 200)).toBe('Talos v1.13.1');
  });

  it('never displaces a part on the right', () => {
    for (let columns = 20; columns <= 200; columns += 1) {
      const right = (state: ClusterState) => placed(state, columns).filter(({ side }) => side === 'right');
      expect(right(withdrawn)).toEqual(right(muted));
    }
  });
});

describe('a withdrawn release', () => {
  const inputOf = (cluster: ClusterState) => ({ ...doctorInput({ cluster }), nodes: [], now: readAt });

  it('changes neither health nor an exit code', () => {
    for (const output of [
      buildReportText(doctorReport, inputOf(withdrawn)),
      buildNodesTableOutput(withdrawn, readAt, true),
    ]) {
      expect(output.text).toContain('notice: Talos v1.13.1 was withdrawn; run: talos-tui upgrade\n');
      expect(output.exitCode).toBe(0);
    }
    const { cluster } = JSON.parse(buildNodesJsonOutput(withdrawn, readAt).text);
    expect(cluster.health).toBe('healthy');
    expect(cluster.releases[0]).toMatchObject({
      notices: ['withdrawn', 'behind'],
      patches: 8,
      isAtLeast: true,
    });
  });

  it('is explained in full on request', () => {
    const { text } = buildReportText(doctorReport, { ...inputOf(withdrawn), listsChecks: true });
    expect(text).toContain(`notice: Talos ${sentence}; run: talos-tui upgrade`);
  });

  it('is reported with the most important notice that is not muted', () => {
    const { text } = buildReportText(doctorReport, inputOf({ ...withdrawn, mutedKinds: ['withdrawn'] }));
    expect(text).toContain('notice: Talos v1.13.1 is at least 8 patches behind; run: talos-tui upgrade\n');
  });

  it('appears on the doctor page with the upgrade key', () => {
    const texts = doctorView.waiting(inputOf(withdrawn)).map(({ text }) => text);
    expect(texts).toEqual(expect.arrayContaining(['Talos v1.13.1 was withdrawn', 'press u to plan an upgrade']));
  });

  it('leaves the end of support to the doctor, and only an arrow to the header', () => {
    const [notice = expect.unreachable()] = selectReleaseNotices(withdrawn);
    const ended = { ...notice, newest: 'v1.14.2', notices: ['unsupported', 'behind'] } as const;
    const kubernetes = { ...ended, product: 'Kubernetes', minor: '1.34' } as const;
    expect(summarizeDueReleases([ended, kubernetes])).toBe(
      'community support has ended for Talos 1.13 and Kubernetes 1.34',
    );
    expect(duePatchLines([ended], formatUnboundStep)).toEqual([
      expect.stringContaining('v1.13.1 is at least 8 patches behind'),
    ]);
    expect(duePatchLines([{ ...ended, notices: ['unsupported'] }], formatUnboundStep)).toEqual([]);
    expect(listReleaseBadgeVariants(ended)).toEqual(['↑ v1.14.2']);
    expect(listReleaseBadgeVariants({ ...ended, newest: null })).toEqual([]);
  });

  it('appears only as a count when muted', () => {
    const { text } = buildReportText(doctorReport, inputOf(muted));
    expect(text).not.toContain('notice');
    expect(text).toMatch(/^muted: withdrawn \(1\), behind \(1\)/m);
  });

  it('stays in the security tab when muted, but not as a warning', () => {
    const rowIn = (cluster: ClusterState) =>
      securityTab.sheet(tabInput({}, { state: cluster })).sections.find(({ key }) => key === 'releases')?.rows[0];
    expect(rowIn(withdrawn)?.cells[1]).toBe(`▲ ${sentence}`);
    expect(rowIn(muted)?.cells[1]).toBe(`– ${sentence}`);
  });
});

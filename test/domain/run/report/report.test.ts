import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { buildRunReport, type InstallImage, type RunReport } from '../../../../source/domain/run/report/report.ts';
import { formatReportMarkdown } from '../../../../source/domain/run/report/report-markdown.ts';
import type { RunPlan } from '../../../../source/domain/run/types.ts';
import { beginning, type Recorder, record, upgradeNext } from '../recorder.ts';
import { exit, nodesOfLab, rolledBack, runNode, runPlan, silent, unchanged, upgraded } from '../run-lab.ts';

const snapshot = { path: '/state/snapshots/etcd.db', bytes: 20_480, sha256: 'ab12' };
const journal = '/state/runs/homelab.jsonl';

function reported(run: Recorder, installImages: Readonly<Record<string, InstallImage | null>> = {}): RunReport {
  const { at: endedAt = beginning } = run.entries().at(-1) ?? {};
  return buildRunReport({
    state: run.state(),
    journal,
    startedAt: beginning,
    endedAt,
    entries: run.entries(),
    installImages,
    alsoLeft: [],
  });
}

function complete(plan: RunPlan = runPlan()): Recorder {
  const run = record(plan);
  run.prepare(snapshot);
  for (let turn = 0; turn < plan.nodes.length; turn += 1) upgradeNext(run, upgraded);
  return run;
}

const inInstall = (image: string): InstallImage => ({ image, document: 'v1alpha1' });

describe('the report of a completed run', () => {
  const newImage = nodesOfLab[0]?.image ?? '';
  const images = {
    '10.0.0.3': inInstall('ghcr.io/siderolabs/installer:v1.13.1'),
    '10.0.0.2': inInstall(newImage),
    '10.0.0.4': null,
  };
  const report = reported(complete(), images);

  it('has its times, versions and commands', () => {
    expect(report).toMatchObject({
      version: 1,
      outcome: 'complete',
      cluster: { id: 'id', name: 'homelab' },
      from: 'v1.13.1',
      to: 'v1.13.3',
      startedAt: '2026-11-23T04:20:00.000Z',
      snapshot,
      left: [],
      next: null,
    });
    expect(report.nodes.map(({ condition, versionAfter }) => [condition, versionAfter])).toEqual(
      nodesOfLab.map(() => ['upgraded', 'v1.13.3']),
    );
    expect(report.nodes[0]).toMatchObject({
      startedAt: '2026-11-23T04:20:30.000Z',
      endedAt: '2026-11-23T04:21:00.000Z',
      seconds: 30,
    });
    expect(report.nodes[0]?.commands).toEqual([
      {
        action: 'upgrade',
        from: 'v1.13.1',
        to: 'v1.13.3',
        words: ['talosctl', '-e', '10.0.0.9', '-n', '10.0.0.3', 'upgrade'],
        confirmedAt: '2026-11-23T04:20:30.000Z',
        confirmedBy: 'm1mac',
        does: [],
        warnings: [],
        startedAt: '2026-11-23T04:20:40.000Z',
        endedAt: '2026-11-23T04:20:50.000Z',
        end: 'exit code',
        exitCode: 0,
        installed: 'yes',
      },
    ]);
    expect(report.nodes[2]?.commands[0]?.confirmedBy).toBe('y');
  });

  it('lists nodes with an outdated install image, with a patch that changes only the image', () => {
    const { stale, notRead } = report.installImages;
    expect(stale.map(({ name }) => name)).toEqual(['m1mac']);
    expect(parse(stale[0]?.patch ?? '')).toEqual({ machine: { install: { image: newImage } } });
    expect(stale[0]?.command.join(' ')).toBe(
      'talosctl -e 10.0.0.9 -n 10.0.0.3 patch mc --patch @install-image-10.0.0.3.yaml',
    );
    expect(notRead).toEqual([]);
    expect(reported(complete()).installImages.notRead).toEqual(['m1mac', 'intel', 'pi']);
  });

  it('patches UnattendedInstallConfig (Talos 1.14) if the image is set there', () => {
    const image = 'factory.talos.dev/metal-installer/376567988ad3:v1.14.0';
    const diskSelector = 'disk.dev_path == "/dev/nvme0n1"';
    const named = { '10.0.0.3': { image, document: 'UnattendedInstallConfig', diskSelector } } as const;
    const [stale] = reported(complete(), named).installImages.stale;
    expect(parse(stale?.patch ?? '')).toEqual({
      apiVersion: 'v1alpha1',
      kind: 'UnattendedInstallConfig',
      installer: { image: newImage },
      // Talos clears the selector, and refuses the result, where a patch does not repeat it.
      provisioning: { diskSelector: { match: diskSelector } },
    });
  });

  it('renders as Markdown', () => {
    const markdown = formatReportMarkdown(report);
    expect(markdown).toContain('# Upgrade of homelab: v1.13.1 → v1.13.3, complete');
    expect(markdown).toContain('- Started: 2026-11-23 04:20:00 UTC');
    expect(markdown).toContain('`/state/snapshots/etcd.db`, 20480 bytes, SHA-256 `ab12`');
    expect(markdown).toContain('| m1mac | 10.0.0.3 | v1.13.1 | v1.13.3 | 30 s | upgraded |');
    expect(markdown).toContain('talosctl -e 10.0.0.9 -n 10.0.0.3 upgrade\n');
    expect(markdown).toContain('exited with code 0, 2026-11-23 04:20:50 UTC');
    expect(markdown).toContain('Also change it in your configuration files.');
    expect(markdown).not.toContain('## Overridden');
    expect(markdown).not.toMatch(/undefined|null|NaN/);
  });

  it('renders the same after a JSON round trip', () => {
    expect(formatReportMarkdown(JSON.parse(JSON.stringify(report)) as RunReport)).toBe(formatReportMarkdown(report));
  });
});

describe('the report of an aborted run', () => {
  const run = record(runPlan({ overridden: ['health: m1mac is degraded'], gateCommand: ['ceph', 'health'] }));
  run.prepare(null);
  upgradeNext(run, upgraded);
  run.check({ warnings: ['the certificate expires in 3 days'] });
  run.confirm();
  run.started();
  run.send({ type: 'paused' });
  run.choose('abort');
  const report = reported(run);

  it("lists leftovers, overrides and the user's decisions", () => {
    expect(report.outcome).toBe('aborted');
    expect(report.left).toEqual(['talosctl upgrade of intel is running and continues on its own']);
    expect(report.overrides).toEqual(['health: m1mac is degraded']);
    expect(report.interruptions.map(({ words }) => words)).toEqual(['paused by you', 'intel: end the run, as chosen']);
    expect(report.nodes[1]?.commands[0]).toMatchObject({
      end: 'not ended',
      exitCode: null,
      warnings: ['the certificate expires in 3 days'],
    });
    expect(report.nodes[1]).toMatchObject({ condition: 'on its way', versionAfter: null });
    expect(report.nodes[2]).toMatchObject({ condition: 'untouched', versionAfter: 'v1.13.1', commands: [] });
  });

  it('renders as Markdown', () => {
    const markdown = formatReportMarkdown(report);
    expect(markdown).toContain('ended early');
    expect(markdown).toContain('- talosctl upgrade of intel is running and continues on its own');
    expect(markdown).toContain('- health: m1mac is degraded');
    expect(markdown).toContain('- warning: the certificate expires in 3 days');
    expect(markdown).toContain('- still running when last seen'.slice(2));
    expect(markdown).toContain('etcd snapshot: none');
  });
});

describe('the report of a run with a failure', () => {
  const run = record(runPlan());
  run.prepare(snapshot);
  run.check();
  run.confirm();
  run.send({ type: 'not started', reason: 'disk full', address: '10.0.0.3', ticket: run.state().ticket });
  run.choose('retry');
  run.check();
  run.confirm();
  run.started();
  run.send({ type: 'resumed' });
  run.end({ kind: 'unknown' }, 'yes');
  run.see(silent);
  run.see(rolledBack);
  run.choose('skip');
  const report = reported(run, { '10.0.0.3': inInstall('old') });

  it('lists every command, even if it never started or its exit is unknown', () => {
    const [node] = report.nodes;
    expect(node).toMatchObject({ state: 'skipped', condition: 'rolled back', versionAfter: 'v1.13.1' });
    expect(node?.commands.map(({ end }) => end)).toEqual(['never started', 'not known']);
    expect(report.interruptions.map(({ words }) => words)).toEqual([
      'talosctl upgrade of m1mac was not started: disk full',
      'm1mac: retry, as chosen',
      'resumed by a new talos-tui',
      'm1mac: skip, as chosen',
    ]);
    expect(report.outcome).toBe('not ended');
  });

  it('suggests no install image patch for a node that rolled back', () => {
    expect(report.installImages).toEqual({ stale: [], notRead: [] });
  });

  it('omits events that the run ignored', () => {
    const other = record(runPlan());
    other.prepare(null);
    other.send({ type: 'confirmed', typed: 'm1mac', address: '10.0.0.3', ticket: 99 });
    other.check();
    other.send({ type: 'confirmed', typed: 'intel', address: '10.0.0.3', ticket: other.state().ticket });
    other.choose('rollback');
    const { nodes, interruptions } = reported(other);
    expect(nodes[0]?.commands).toEqual([]);
    expect(interruptions).toEqual([]);
  });

  it('lists a node where the new system is installed but not booted', () => {
    const again = record(runPlan());
    again.prepare(null);
    again.check();
    again.confirm();
    again.started();
    again.end(exit(1), 'yes');
    again.see(unchanged);
    again.choose('abort');
    expect(reported(again).left).toEqual(['m1mac boots the new system at its next boot']);
    expect(reported(again).installImages.notRead).toEqual(['m1mac']);
  });
});

it('records why talosctl failed, and summarizes the nodes that the run did not reach', () => {
  const nodes = Array.from({ length: 8 }, (_, at) => runNode(`w${at}`, `10.0.1.${at}`));
  const run = record(runPlan({ nodes }));
  run.prepare(null);
  run.check();
  run.confirm();
  run.started();
  const step = { address: '10.0.1.0', ticket: run.state().ticket };
  run.send({ type: 'step ended', ...step, end: exit(1), installed: 'no', errors: ['no space left'] });
  run.see(unchanged);
  run.choose('abort');
  const markdown = formatReportMarkdown(reported(run));
  expect(markdown).toContain('w0: talosctl reported: no space left');
  expect(markdown.match(/^\| w\d/gm)).toEqual(['| w0']);
  expect(markdown).toContain('The run did not reach 7 nodes: w1, w2, w3 and 4 more.');
});

describe('the next upgrade command', () => {
  it('is in the report if the run was one step of a longer path', () => {
    const { choices } = runPlan();
    const target = { version: 'v1.14.0', image: null };
    const report = reported(complete(runPlan({ choices: { ...choices, target } })));
    expect(report.next).toContain('talos-tui upgrade --to v1.14.0');
    expect(formatReportMarkdown(report)).toContain('## Next');
  });
});

describe('hostile names in the report', () => {
  const hostile = 'x | `rm` <img src=x> [a](https://evil.example)\n# heading\u202e www.evil.example';
  const base = runNode('m1mac', '10.0.0.3');
  const image = 'evil"\nroot: true\n```\n# out';
  const run = complete(
    runPlan({
      clusterName: hostile,
      overridden: [hostile, '# a heading', '1. a list'],
      nodes: [
        {
          ...base,
          name: hostile,
          image,
          command: { ...base.command, command: ['upgrade', '--image', image] },
        },
      ],
    }),
  );
  const report = reported(run, { '10.0.0.3': inInstall('```\n# out') });
  const markdown = formatReportMarkdown(report);

  /** Without the blocks of code, which end at the same fence and at no shorter one (CommonMark, 4.5). */
  const prose = markdown.replace(/^(`{3,})\w+\n[\s\S]*?\n\1$/gm, '');

  it('cannot inject headings, links, table rows or markup', () => {
    const headings = prose.split('\n').filter((line) => /^#/.test(line));
    expect(headings.map((line) => line.split(' ')[0])).toEqual(['#', '##', '##', '###', '##', '##']);
    const outsideCode = prose.replace(/(?<![\\`])(`+)(?!`).*?(?<!`)\1(?!`)/g, '');
    expect(outsideCode).toContain('evil');
    expect(outsideCode).not.toMatch(/(?<!\\)[<[`*_]|https?:\/\/|www\.|\u202e/);
    const rows = prose.split('\n').filter((line) => line.startsWith('|'));
    expect(rows.map((row) => row.match(/(?<!\\)\|/g)?.length)).toEqual([7, 7, 7]);
    expect(prose).toContain('- \\# a heading');
    expect(prose).toContain('- 1\\. a list');
  });

  it('cannot break out of a code block', () => {
    const blocks = markdown.match(/^(`{3,})\w+\n[\s\S]*?\n\1$/gm) ?? [];
    expect(blocks).toHaveLength(3);
    expect(blocks[0]).toContain("'evil\"\nroot: true\n```\n# out'");
    expect(prose).not.toMatch(/^(?:root|# out|`{3})/m);
  });

  it('cannot add a key to the patch', () => {
    expect(parse(report.installImages.stale[0]?.patch ?? '')).toEqual({ machine: { install: { image } } });
  });
});

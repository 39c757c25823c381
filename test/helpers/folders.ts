import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { createStore } from 'zustand/vanilla';
import { formatConfigLocation } from '../../source/domain/drift/difference.ts';
import { type DriftState, formatComparison } from '../../source/domain/drift/drift-state.ts';
import { getDesiredVersions } from '../../source/domain/drift/node-drift.ts';
import { type FolderOptions, openConfigFolder } from '../../source/folder/open-folder.ts';
import { createVersionSearch } from '../../source/folder/version-search.ts';
import { compareNodesWithFolder, toMatchedNode } from '../../source/state/drift/compare-nodes.ts';
import { listLinesAfterComparison } from '../../source/state/drift/version-lines.ts';
import { type LocalProgram, type ProgramRunner, runLocalProgram } from '../../source/talosctl/child-process.ts';
import type { CallResult } from '../../source/talosctl/runner.ts';
import { clusterOf } from './cluster.ts';
import { documentsOf, publicKeyOf } from './configurations.ts';
import { answer } from './fake-runner.ts';
import { makeNode } from './nodes.ts';

const folders = 'test/fixtures/folders';

/** A copy of one of the folders, without the results beside it; gone after `remove`. */
export function copyOf(name: string) {
  const top = mkdtempSync(join(tmpdir(), 'folder-'));
  cpSync(`${folders}/${name}`, top, { recursive: true });
  rmSync(join(top, 'expected'), { recursive: true, force: true });
  return {
    top,
    put(file: string, text: string) {
      mkdirSync(dirname(join(top, file)), { recursive: true });
      writeFileSync(join(top, file), text);
    },
    text: (file: string): string => readFileSync(join(top, file), 'utf8'),
    remove: () => rmSync(top, { recursive: true }),
  };
}

export const expectedOf = (folder: string, node: string): string =>
  readFileSync(`${folders}/${folder}/expected/${node}.yaml`, 'utf8');

/** A recorded run of the real program, which also writes what that has written to its output folder. */
export function recordedRun(folder: string, run: string): (program: LocalProgram) => CallResult {
  const { stdout, stderr, exitCode } = JSON.parse(
    readFileSync(`${folders}/${folder}/expected/${run}.json`, 'utf8'),
  ) as CallResult;
  return ({ arguments: words }) => {
    if (!words.some((word) => /^--out/.test(word))) return answer({ stdout, stderr, exitCode });
    const to = words[words.findIndex((word) => /^--out/.test(word)) + 1] ?? '';
    for (const [, file = ''] of stdout.matchAll(/(\S+\.yaml)$/gm)) {
      const node = basename(file, '.yaml').split('-').at(-1) ?? '';
      writeFileSync(join(to, basename(file)), expectedOf(folder, node));
    }
    return answer({ stdout, stderr, exitCode });
  };
}

/** Where the machines of these folders are. */
const addresses = { ryzen: '127.0.0.21', intel: '127.0.0.22', m1mac: '127.0.0.23' } as const;
type Machine = keyof typeof addresses;
const machines = Object.keys(addresses) as readonly Machine[];

export interface Compared {
  /** "in sync", "3 differences", by machine. */
  readonly states: Readonly<Record<Machine, string | null>>;
  /** The differences of one: "machine.install.disk: /dev/sda / /dev/sdb (talconfig.yaml:12)". */
  of(machine: Machine): readonly string[];
  readonly folder: DriftState['folder'];
  readonly state: DriftState;
}

/** Reads a folder and compares it with machines that have these configurations. */
export function openCompared(
  top: string,
  onNode: (machine: Machine) => string,
  options: Partial<FolderOptions> = {},
  hostnames: Partial<Record<Machine, string>> = {},
) {
  const started: string[] = [];
  const run: ProgramRunner = async (program) => {
    // What names no file of the folder is run anywhere.
    if (![top, '/'].includes(program.folder)) throw new Error(`run in ${program.folder}`);
    started.push([program.file, ...program.arguments].join(' ').replaceAll(top, '.'));
    return options.run ? options.run(program) : answer({ exitCode: 1, stderr: 'not expected' });
  };
  const folder = openConfigFolder({
    named: top,
    workingDirectory: top,
    command: null,
    trust: { isTrusted: async () => true, add: async () => {} },
    talosctl: { file: 'talosctl', leadingArguments: [], environment: {} },
    isInstalled: () => true,
    isWanted: true,
    ...options,
    run,
  });
  const nodes = machines.map((machine) => {
    const documents = documentsOf(onNode(machine));
    const { talos, kubernetes, schematic } = getDesiredVersions(documents);
    const version = { talosVersion: talos ?? '', architecture: 'amd64', platform: 'metal' };
    const hostname = hostnames[machine] ?? machine;
    const facts = { hostname, version, kubernetesVersion: kubernetes, extensions: { schematic, names: [] } };
    return { documents, record: makeNode(addresses[machine], facts as never) };
  });
  const cluster = createStore(() => clusterOf(nodes.map(({ record }) => record)));
  const { signal } = new AbortController();
  const search = createVersionSearch(runLocalProgram);

  async function compare(): Promise<Compared> {
    const running = {
      nodes: nodes.map(({ record }) => toMatchedNode(record)),
      refreshed: 0,
      readConfig: async () => ({ documents: nodes[0]?.documents ?? [], talos: null, kubernetes: null }),
    };
    const reading = await folder.read(running, signal);
    if (reading.kind !== 'read') throw new Error(JSON.stringify(reading));
    const store = createStore<DriftState>(() => ({ folder: { kind: 'reading' }, nodes: {} }));
    const values = new Map(
      nodes.map(({ documents, record }) => [
        record.address,
        { active: { documents, updatedAt: 0 }, disk: { documents, updatedAt: 0 } },
      ]),
    );
    const readConfigs = (async () => ({ values, errors: new Map(), endpointFailure: null })) as never;
    const { mentions } = await search(top, ['homelab'], signal);
    await compareNodesWithFolder(reading, { cluster, readConfigs, publicKeyOf, mentions }, store, signal);
    const records = nodes.map(({ record }) => record);
    store.setState({ versionLines: listLinesAfterComparison(mentions, records, store.getState()) });
    const state = store.getState();
    const at = (machine: Machine) => state.nodes[addresses[machine]];
    return {
      folder: state.folder,
      state,
      states: Object.fromEntries(machines.map((one) => [one, formatComparison(at(one))])) as Compared['states'],
      of(machine) {
        const comparison = at(machine);
        if (comparison?.kind !== 'compared') return [JSON.stringify(comparison)];
        return comparison.drift.differences.map((one, index) => {
          const place = comparison.places?.[index];
          const values = [one.folder, one.node].map((value) => JSON.stringify(value) ?? '–').join(' / ');
          return `${formatConfigLocation(one)}: ${values}${place ? ` (${place.file}:${place.line})` : ''}`;
        });
      },
    };
  }
  return { compare, started, folder };
}

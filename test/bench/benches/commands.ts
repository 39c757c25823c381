import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { type CommandRow, commandRows } from '../command-rows.ts';
import { type Home, makeHome, programFile } from '../lab.ts';
import { type Figure, figure, percentile } from '../report.ts';
import { readSetting } from '../settings.ts';

interface ListedNode {
  readonly address: string;
  readonly hostname: string;
  readonly role: string;
}

const runsPerCommand = readSetting('TALOS_TUI_BENCH_RUNS', 3);
/** Times only the rows that have a goal, and no JSON. */
const isBrief = process.env.TALOS_TUI_BENCH_BRIEF === '1';

const hasGoal = ({ command, doesMore }: CommandRow): boolean => !doesMore || /^(health|doctor|upgrade )/.test(command);

function createRunner(talosconfig: string, home: Home) {
  const env = {
    ...process.env,
    ...home.environment,
    TALOSCONFIG: talosconfig,
    KUBECONFIG: join(home.folder, 'kubeconfig'),
  };
  return (file: string, ...args: string[]) => spawnSync(file, args, { env, encoding: 'utf8', maxBuffer: 2 ** 30 });
}

function measureMs(work: () => { readonly status: number | null; readonly stderr: string }, maxStatus: number): number {
  const times = Array.from({ length: runsPerCommand }, () => {
    const startedAt = performance.now();
    const { status, stderr } = work();
    if (status === null || status > maxStatus) throw new Error(`exit code ${status}: ${stderr}`);
    return performance.now() - startedAt;
  });
  return percentile(times, 0.5);
}

/** Times every command, as text and as JSON, beside the same job by hand. */
export async function commands(): Promise<readonly Figure[]> {
  const talosconfig = process.env.TALOS_TUI_BENCH_TALOSCONFIG;
  if (!talosconfig) return [{ name: 'not run', value: '', unit: '', note: 'set TALOS_TUI_BENCH_TALOSCONFIG' }];
  const home = makeHome();
  try {
    const run = createRunner(talosconfig, home);
    const nodes: readonly ListedNode[] = JSON.parse(run(process.execPath, programFile, '--json').stdout).nodes;
    const controlPlanes = nodes.filter(({ role }) => role === 'controlplane');
    const groups: Record<string, readonly ListedNode[]> = {
      ALL: nodes,
      CP: controlPlanes,
      ONE: controlPlanes.slice(0, 1),
      LAST: nodes.slice(-1),
    };

    const folder = join(home.folder, 'configs');
    const getFile = ({ hostname }: ListedNode): string => join(folder, `${hostname}.yaml`);
    mkdirSync(folder, { mode: 0o700 });
    for (const node of nodes) {
      const { stdout } = run('talosctl', '-n', node.address, 'get', 'mc', 'v1alpha1', '-o', 'json');
      writeFileSync(getFile(node), JSON.parse(stdout).spec, { mode: 0o600 });
    }
    const splitLine = (line: string): readonly string[] =>
      line.split(' ').map((word) => ({ FOLDER: folder, OUTPUT: join(home.folder, randomUUID()) })[word] ?? word);

    function runByHand(line: string) {
      const [first = '', ...words] = splitLine(line);
      if (first === 'EACH') {
        const runOn = (node: ListedNode) =>
          run('talosctl', ...words.map((word) => ({ NODE: node.address, FILE: getFile(node) })[word] ?? word));
        return nodes.map(runOn).reduce((worst, result) => (worst.status === 0 ? result : worst));
      }
      const addresses = groups[first]?.map(({ address }) => address);
      return addresses ? run('talosctl', '-n', addresses.join(), ...words) : run(first, ...words);
    }

    function compare(row: CommandRow) {
      const line = row.command.replace('LAST', nodes.at(-1)?.hostname ?? '');
      const measureOurs = (...flags: string[]) =>
        measureMs(() => run(process.execPath, programFile, ...splitLine(line), ...flags), 1);
      const byHandMs = row.byHand.reduce((sum, line) => sum + measureMs(() => runByHand(line), 0), 0);
      // The first run after a build has no compiled code.
      run(process.execPath, programFile, ...splitLine(line));
      const textMs = measureOurs();
      const hasJson = !isBrief && !/--print|^support/.test(line);
      const json = hasJson ? `, JSON ${Math.round(measureOurs('--json'))} ms` : '';
      return {
        row,
        ratio: textMs / byHandMs,
        note: `${Math.round(textMs)} ms${json}, by hand ${Math.round(byHandMs)} ms`,
      };
    }

    runByHand('ONE kubeconfig');
    // A first table finds the nodes and their versions, which later ones remember.
    run(process.execPath, programFile, 'extensions');
    const results = commandRows.filter((row) => !isBrief || hasGoal(row)).map(compare);
    const ratios = results.filter(({ row }) => !row.doesMore).map(({ ratio }) => ratio);
    return [
      ...results.map(({ row, ratio, note }) => figure(row.command, ratio, 'times', note)),
      figure(`the median command on ${nodes.length} nodes`, percentile(ratios, 0.5), 'times', 'goal: 3.5'),
    ];
  } finally {
    home.remove();
  }
}

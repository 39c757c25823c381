import type { DriftState } from '../../domain/drift/drift-state.ts';
import { pluralize } from '../../domain/words.ts';
import { openDoctor } from '../../program/doctor/doctor.ts';
import { folderOpener, openDrift } from '../../program/drift/drift.ts';
import type { Engine } from '../../program/engine.ts';
import type { ClusterSetup } from '../../program/find.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { canSave } from '../../program/recovery/back-up.ts';
import { isNamed } from '../../program/recovery/work.ts';
import type { DoctorState } from '../../state/doctor/select-diagnosis.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { formatPlainTable, wrapWords } from '../../text/width.ts';
import { doctorReport } from '../../views/doctor.ts';
import { driftView } from '../../views/drift/drift.ts';
import { etcdView } from '../../views/etcd.ts';
import { type DetailLine, splitDetailLines } from '../../views/sheet.ts';
import { servicesReport } from '../../views/tabs/services-tab.ts';
import type { CommandReport, ReportSection, ViewInput } from '../../views/view.ts';
import { planRestore } from '../recovery/restore.ts';
import { saveSnapshot } from '../recovery/snapshot.ts';
import { jsonText, type Output, warn, withCluster } from '../shared/print.ts';
import { readCluster, readNodes, withAllNodes } from '../shared/read-cluster.ts';
import { hasTerminal } from '../usage.ts';
import type { ReportName, ReportWanted } from './command.ts';

/** Text is wrapped to this width. Values are not wrapped, so that they can be copied. */
const columns = 80;
/** Longer values are cut off. `--json` prints them in full. */
const maxLinesPerValue = 12;

/** Formats details such as "folder   262144". Further lines of a value are aligned below the first. */
function detailLines(details: readonly DetailLine[]): readonly string[] {
  const width = Math.max(...details.map(({ label }) => (label ?? '').length)) + 2;
  return details.flatMap((detail) => {
    const shown = splitDetailLines(
      detail,
      maxLinesPerValue,
      (lines) => `… ${pluralize(lines - maxLinesPerValue, 'more line')}`,
    );
    const lines = detail.kind === 'value' ? shown : shown.flatMap((line) => wrapWords(line, columns - width - 4));
    return lines.map((line, at) => `  ${(at === 0 ? (detail.label ?? '') : '').padEnd(width)}${line}`);
  });
}

/** Lists each row with its details. Rows that are consequences of another row are indented below it. */
const listLines = ({ rows }: ReportSection): readonly string[] =>
  rows.flatMap(({ cells, details, depth = 0 }, at) => [
    ...(at === 0 || depth > 0 ? [] : ['']),
    ...[cells.join('  ').trimEnd(), ...detailLines(details?.() ?? [])].map((line) => '  '.repeat(depth) + line),
  ]);

function formatSection(section: ReportSection): readonly string[] {
  const { rows, none = '', footnotes = [] } = section;
  if (rows.length === 0 && none !== '') return [none];
  if (section.isList) return listLines(section);
  const titles = section.columns.map(({ title }) => title);
  const table = formatPlainTable(
    [titles, ...rows.map(({ cells }) => cells)],
    section.columns.map(({ align }) => align),
  );
  return [...table, ...footnotes];
}

/** `part` is the key of the only section to print. If it is missing, all sections are printed. */
export function reportText<Own>(report: CommandReport<Own>, input: ViewInput<Own>, part?: string): Output {
  const sections = report.sections(input).filter(({ key }) => part === undefined || key === part);
  const isAlone = part !== undefined && sections.every((section) => section.isAlone);
  const blocks = [
    isAlone ? [] : report.head(input).map(sanitizeLine),
    ...sections.map(formatSection),
    report.foot?.(input).map(sanitizeLine) ?? [],
  ];
  const text = blocks.flatMap((lines) => (lines.length === 0 ? [] : [`${lines.join('\n')}\n`])).join('\n');
  return { text, exitCode: report.exitCode(input) };
}

/** The fields are listed in docs/dev/json.md. */
export const reportJson = <Own>(report: CommandReport<Own>, input: ViewInput<Own>): Output => ({
  text: jsonText(report.json(input)),
  exitCode: report.exitCode(input),
});

/** Anything not read within the timeout is reported as unknown. Large clusters get more time. */
const doctorMs = { min: 60_000, perNode: 250 };

/** Reads the folder and compares the nodes with it. */
async function readDrift(engine: Engine, setup: ClusterSetup, { nodes = [] }: ReportWanted): Promise<DriftState> {
  const { reader } = openDrift(engine, folderOpener(setup, true));
  await reader.read();
  const { folder, nodes: compared } = reader.store.getState();
  // Files that match no node can be identified only if the whole cluster is compared.
  const isWhole = nodes.length === 0 && setup.settings.nodesFrom !== 'configuration';
  return {
    folder: folder.kind === 'read' && !isWhole ? { ...folder, unmatched: [] } : folder,
    nodes: compared,
  };
}

/** Reads the extra data that only the doctor needs. */
async function readDoctor(engine: Engine, setup: ClusterSetup): Promise<DoctorState> {
  const doctor = openDoctor(engine, setup);
  // On a slow connection, the first attempt may have hit the short timeout for a snapshot.
  const isListed = engine.store.getState().kubernetesNodes.status === 'ok';
  const limitMs = Math.max(doctorMs.min, doctorMs.perNode * engine.store.getState().nodes.ids.length);
  await Promise.all([
    doctor.read(AbortSignal.timeout(limitMs)),
    ...(isListed ? [] : [engine.kubernetesNodes.read(true)]),
  ]);
  return doctor.store.getState();
}

/** A report and a reader for its extra data. If `isWhole`, all nodes are read even if only some are named. */
interface Entry<Own> {
  readonly report: CommandReport<Own>;
  readonly isWhole: boolean;
  read(engine: Engine, setup: ClusterSetup, wanted: ReportWanted): Promise<Own>;
}

const reports = {
  doctor: { report: doctorReport, isWhole: true, read: readDoctor },
  etcd: { report: etcdView, isWhole: true, read: async () => null },
  services: { report: servicesReport, isWhole: false, read: async () => null },
  drift: { report: driftView, isWhole: true, read: readDrift },
} as const;

/**
 * Reads the cluster and prints a report, or saves an etcd snapshot. Warnings go to standard error.
 * @throws AppError `configuration` if there is no talosconfig
 */
export async function runView(
  name: ReportName,
  program: ProgramOptions,
  wanted: ReportWanted,
  shutdown: Shutdown,
): Promise<void> {
  if (wanted.restore !== undefined && !wanted.isDryRun && !program.json && hasTerminal()) {
    return (await import('../recovery/guided-restore.ts')).runRestore(
      program,
      wanted.restore,
      wanted.ageIdentity ?? null,
      shutdown,
    );
  }
  await withCluster(program, shutdown, async (setup) => {
    if (wanted.restore !== undefined) {
      const engine = await readCluster(withAllNodes(setup), shutdown, isNamed);
      return planRestore(engine, setup, wanted.restore, wanted.ageIdentity ?? null, program.json);
    }
    const { report, isWhole, read }: Entry<unknown> = reports[name] as Entry<unknown>;
    const isEnough = wanted.snapshot && canSave;
    const { engine, nodes } = await readNodes(setup, wanted.nodes ?? [], shutdown, isWhole, isEnough);
    if (wanted.snapshot) return saveSnapshot(engine, setup, wanted.snapshot, program.json);
    const own = await read(engine, setup, wanted);
    const input = {
      cluster: engine.store.getState(),
      own,
      nodes: nodes.map(({ address }) => address),
      now: Date.now(),
      listsChecks: wanted.listsChecks === true,
    };
    for (const warning of report.warnings?.(input) ?? []) warn(warning);
    return program.json ? reportJson(report, input) : reportText(report, input, wanted.part);
  });
}

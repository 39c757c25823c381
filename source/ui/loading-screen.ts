import type { CachedNodeInfo, InitialMachineStatus } from '../domain/cluster/nodes/node.ts';
import { displayWidth, fitToWidth, maxWidth, truncate } from '../text/width.ts';
import {
  type ColumnName,
  columnHeadingsLine,
  columnSeparatorText,
  layoutNodeColumns,
  type NodeColumn,
  rowMarkWidth,
} from './format/columns.ts';
import { edgeLine, frameColumns } from './text/edges.ts';
import { lineToText, toLine } from './text/lines.ts';

type EarlyVerdict = Readonly<Record<'health' | 'text' | 'services', string>>;

export interface LoadingScreenOptions {
  readonly context: string;
  /** The addresses of the nodes that are contacted first. */
  readonly nodes: readonly string[];
  /** The nodes' names and roles from the previous session, by address. */
  readonly remembered: Readonly<Record<string, CachedNodeInfo>>;
  /** The states that the nodes have reported so far, by address. */
  readonly states: ReadonlyMap<string, InitialMachineStatus>;
  /** The health and the services of each node, once the engine knows them. */
  readonly verdicts?: ReadonlyMap<string, EarlyVerdict>;
  readonly columns: number;
  readonly rows: number;
  readonly colours: boolean;
}

const greenSequence = '\u001b[32m';
const yellowSequence = '\u001b[33m';

/** This uses Talos's own terms, because the health of the node's services is not known yet. */
function formatNodeState(state: InitialMachineStatus | undefined): { readonly text: string; readonly colour: string } {
  if (!state) return { text: '–', colour: '' };
  if (state.stage !== 'running') return { text: `▲ ${state.stage}`, colour: yellowSequence };
  return state.ready ? { text: '● ready', colour: greenSequence } : { text: '▲ not ready', colour: yellowSequence };
}

function formatVerdict({ health, text, services }: EarlyVerdict, placed: readonly NodeColumn[]) {
  const [glyph, colour] = health === 'healthy' ? ['●', greenSequence] : ['▲', yellowSequence];
  const texts: Partial<Record<ColumnName, string>> = { health: `${glyph} ${text}`, services };
  const cells = placed.map(({ name, width, align }) => fitToWidth(texts[name] ?? '', width, align));
  return { text: cells.join(columnSeparatorText).trimEnd(), colour };
}

/**
 * Renders the screen shown while the rest of the program loads: the initial nodes, with their remembered names in grey
 * and the states they report. It imports little, and uses the same columns as the table that replaces it.
 */
export function renderLoadingScreen(options: LoadingScreenOptions): string {
  const { context, nodes, remembered, states, columns, rows, colours } = options;
  const dim = (text: string): string => (colours ? `\u001b[2m${text}\u001b[22m` : text);
  const getName = (address: string): string => remembered[address]?.hostname ?? address;
  const inner = columns - frameColumns;
  const shape = { columns: inner, nodes: nodes.length, name: maxWidth(nodes.map(getName)), address: maxWidth(nodes) };
  const placed = layoutNodeColumns({ ...shape, urgent: [] }).filter(({ name }) => name !== 'config');
  const left = placed.slice(
    0,
    placed.findIndex(({ name }) => name === 'health'),
  );
  const lines = nodes.slice(0, Math.max(0, rows - 4)).map((address) => {
    const role = remembered[address]?.role ?? '–';
    const texts: Partial<Record<ColumnName, string>> = {
      name: getName(address),
      address,
      role: role === 'controlplane' ? 'control plane' : role,
    };
    const cells = left.map(({ name, width }) => fitToWidth(texts[name] ?? '', width) + columnSeparatorText);
    const before = truncate(' '.repeat(rowMarkWidth) + cells.join(''), inner);
    const verdict = options.verdicts?.get(address);
    const state = verdict ? formatVerdict(verdict, placed.slice(left.length)) : formatNodeState(states.get(address));
    const shown = truncate(state.text, inner - displayWidth(before));
    const padded = fitToWidth(shown, inner - displayWidth(before));
    return (
      dim(`│${before}`) +
      (colours && state.colour !== '' ? `${state.colour}${padded}\u001b[39m` : dim(padded)) +
      dim('│')
    );
  });
  const activity = states.size === 0 ? 'connecting' : 'loading';
  const counts = `${`nodes ?/${nodes.length}`.padEnd(11)}  apps ?      etcd ?`;
  const gap = columns - 4 - displayWidth(context + counts);
  const top = [
    truncate(` ${context}${gap < 2 ? '' : ' '.repeat(gap) + counts}`, columns),
    dim(lineToText(edgeLine('top', toLine(`○ ${activity}`), columns, 'frame'))),
    dim(`│${fitToWidth(columnHeadingsLine(placed), inner)}│`),
  ];
  return [...top, ...lines, dim(lineToText(edgeLine('bottom', [], columns, 'frame')))].slice(0, rows).join('\n');
}

import type { FirstState, Remembered } from '../domain/node.ts';
import { clip, displayWidth, toWidth } from '../text/width.ts';
import { type ColumnName, columnSpaces, headingLine, markWidth, placeNodeColumns } from './format/columns.ts';

export interface FirstPicture {
  readonly context: string;
  /** Those that are asked first. */
  readonly nodes: readonly string[];
  /** What they were called the last time, by address. */
  readonly remembered: Readonly<Record<string, Remembered>>;
  /** What they have said of themselves so far, by address. */
  readonly states: ReadonlyMap<string, FirstState>;
  readonly columns: number;
  readonly rows: number;
  readonly colours: boolean;
}

const green = '\u001b[32m';
const yellow = '\u001b[33m';

/** As Talos puts it: whether its services are healthy is not known yet. */
function stateOf(state: FirstState | undefined): { readonly text: string; readonly colour: string } {
  if (!state) return { text: '–', colour: '' };
  if (state.stage !== 'running') return { text: `▲ ${state.stage}`, colour: yellow };
  return state.ready ? { text: '● ready', colour: green } : { text: '▲ not ready', colour: yellow };
}

/**
 * What the screen shows while the rest of the program is loaded: the nodes that are asked first, with their names from
 * the last time in grey, and what they say of themselves. It loads little, and has the columns of the table that takes
 * its place.
 */
export function firstPicture(picture: FirstPicture): string {
  const { context, nodes, remembered, states, columns, rows, colours } = picture;
  const dim = (text: string): string => (colours ? `\u001b[2m${text}\u001b[22m` : text);
  const nameOf = (address: string): string => remembered[address]?.hostname ?? address;
  const widest = (texts: readonly string[]): number => Math.max(0, ...texts.map(displayWidth));
  const shape = { columns, nodes: nodes.length, name: widest(nodes.map(nameOf)), address: widest(nodes) };
  const placed = placeNodeColumns({ ...shape, urgent: [] }).filter(({ name }) => name !== 'config');
  const left = placed.slice(
    0,
    placed.findIndex(({ name }) => name === 'health'),
  );
  const lines = nodes.slice(0, Math.max(0, rows - 2)).map((address) => {
    const role = remembered[address]?.role ?? '–';
    const texts: Partial<Record<ColumnName, string>> = {
      name: nameOf(address),
      address,
      role: role === 'controlplane' ? 'control plane' : role,
    };
    const cells = left.map(({ name, width }) => toWidth(texts[name] ?? '', width) + columnSpaces);
    const before = clip(' '.repeat(markWidth) + cells.join(''), columns);
    const state = stateOf(states.get(address));
    const shown = clip(state.text, columns - displayWidth(before));
    return dim(before) + (colours && state.colour !== '' ? `${state.colour}${shown}\u001b[39m` : dim(shown));
  });
  const count = `${nodes.length} node${nodes.length === 1 ? '' : 's'}`;
  const doing = states.size === 0 ? 'connecting' : 'loading';
  const top = [clip(` ${context} · ${count} · ${doing}`, columns), dim(clip(headingLine(placed), columns))];
  return [...top, ...lines].slice(0, rows).join('\n');
}

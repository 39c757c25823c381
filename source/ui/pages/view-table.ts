import { filterSheet, type Section } from '../../views/sheet.ts';
import type { ViewInput } from '../../views/view.ts';
import { getViewDefinition, type ViewName } from '../../views/views.ts';
import { type PageName, pageOfTab } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { pageView, topPage } from './commands.ts';

/** Only one view needs these readings. The live view's readings are refreshed for all views. */
interface OwnReadings {
  getState(): unknown;
  /** Starts the readings when the page opens. */
  open?(): void;
  refresh(): void;
  close?(): void;
}

/** Only views with readings of their own have an entry here. */
const readings: Readonly<Partial<Record<ViewName, (screen: Screen) => OwnReadings>>> = {
  drift: ({ sources: { drift, conversion } }) => ({
    getState: drift.getState,
    open: conversion.open,
    refresh: drift.refresh,
    close: conversion.close,
  }),
  doctor: ({ sources: { doctor } }) => ({
    getState: doctor.getState,
    open: doctor.start,
    refresh: doctor.start,
    close: doctor.stop,
  }),
  timeline: ({ sources: { timeline } }) => ({
    getState: timeline.getState,
    open: timeline.again,
    refresh: timeline.again,
  }),
  extensions: ({ sources: { extensions }, refresh }) => ({
    getState: extensions.getState,
    open: refresh,
    refresh,
    close: extensions.close,
  }),
  contexts: ({ sources: { contexts } }) => ({
    getState: contexts.getState,
    open: contexts.start,
    refresh: contexts.start,
    close: contexts.stop,
  }),
};

export function getViewReadings(screen: Screen, name: ViewName): OwnReadings {
  const { refresh } = screen;
  return readings[name]?.(screen) ?? { getState: () => null, open: refresh, refresh };
}

export function getViewInput(screen: Screen, name: ViewName): ViewInput<unknown> {
  const { marked } = screen.view.getState();
  const cluster = screen.cluster();
  return {
    cluster,
    own: getViewReadings(screen, name).getState(),
    nodes: marked.length > 0 ? marked : cluster.nodes.ids,
    now: cluster.clock,
  };
}

interface Made {
  readonly of: readonly unknown[];
  readonly rows: readonly unknown[];
  readonly table: Section;
}

/** The data is cached until one of its inputs changes, because every key and footer line needs it. */
const made = new WeakMap<Screen, Map<ViewName, Made>>();

function makeShown(screen: Screen, name: ViewName): Made {
  const input = getViewInput(screen, name);
  const { filter } = pageView(screen, name);
  const of = [input.cluster, input.own, input.nodes, filter];
  const kept = made.get(screen) ?? new Map<ViewName, Made>();
  const before = kept.get(name);
  if (before?.of.every((one, at) => one === of[at])) return before;
  const view = getViewDefinition(name);
  const whole = view.table(input);
  const [table = whole] = filterSheet({ summary: '', sections: [whole], notes: [] }, filter).sections;
  const keys = new Set(table.rows.map(({ key }) => key));
  const shown = { of, rows: view.rows(input).filter((row) => keys.has(view.getKey(row))), table };
  made.set(screen, kept.set(name, shown));
  return shown;
}

export const getFilteredViewTable = (screen: Screen, name: ViewName): Section => makeShown(screen, name).table;

/** Returns the node tab that shows the view's rows if it is on top, and otherwise the view's own page. */
export function pageOfView(screen: Screen, name: ViewName): PageName {
  const { tab } = getViewDefinition(name);
  const page = tab && pageOfTab(tab);
  return page !== undefined && topPage(screen) === page ? page : name;
}

export function viewRowAtCursor(screen: Screen, name: ViewName): unknown {
  const view = getViewDefinition(name);
  const { rows } = makeShown(screen, name);
  const place = pageOfView(screen, name);
  const { cursor } = pageView(screen, place);
  const { address } = screen.view.getState().node;
  const isOwn = (row: unknown): boolean =>
    place === name ? (view.isInitial?.(row) ?? false) : view.getNodes(row).includes(address ?? '');
  return rows.find((row) => view.getKey(row) === cursor) ?? rows.find(isOwn) ?? rows[0];
}

/** If the row is about several nodes, this prefers the selected node and falls back to the first. */
export function nodeAtCursor(screen: Screen, name: ViewName): string | null {
  const row = viewRowAtCursor(screen, name);
  const addresses = row === undefined ? [] : getViewDefinition(name).getNodes(row);
  const selected = screen.selectedId();
  return addresses.find((address) => address === selected) ?? addresses[0] ?? null;
}

import { getLastValue } from '../../domain/base/loaded.ts';
import { compareNames } from '../../domain/base/order.ts';
import {
  emptyResourceWatch,
  type FieldChange,
  isSecretField,
  listNewChanges,
  type ResourceChange,
  type ResourceField,
  type ResourceTypeColumn,
  type ResourceWatch,
  type WatchedResource,
} from '../../domain/tabs/resources.ts';
import { hiddenSecretText } from '../../domain/tabs/secrets.ts';
import { formatLocalTimestamp } from '../format.ts';
import type { DetailLine, Sheet, SheetColumn, SheetRow, SheetSection } from '../sheet.ts';
import type { Tone } from '../tone.ts';
import { getReadingRequestKey } from './reading-requests.ts';
import {
  findShownTypeDefinition,
  isShownTypeSensitive,
  secretsMaskedNote,
  secretsVisibleNote,
  toChangeRowKey,
  toUniqueRowKeys,
} from './resource-table.ts';
import type { TabInput } from './tab.ts';

const changeColumns: readonly SheetColumn[] = [
  { title: 'TIME' },
  { title: 'EVENT' },
  { title: 'ID', max: 40 },
  { title: 'CHANGE', grows: true },
];

const toneByEvent: Readonly<Record<ResourceChange['event'], Tone>> = {
  created: 'passed',
  updated: 'warning',
  destroyed: 'blocked',
};

const eventLabels: Readonly<Record<ResourceChange['event'], string>> = {
  created: '+ created',
  updated: '▲ updated',
  destroyed: '- destroyed',
};

/** Returns a field's value for display, masking it if it is a hidden secret. */
type FieldFormatter = (field: ResourceField) => string;

function fieldChangeText({ path, before, after }: FieldChange, show: FieldFormatter): string {
  const formatValue = (text: string | null): string => (text === null ? '–' : show({ path, text }));
  return `${path || 'value'}: ${formatValue(before)} → ${formatValue(after)}`;
}

const changeSummaryText = ({ changes }: ResourceChange, show: FieldFormatter): string =>
  changes.map((change) => fieldChangeText(change, show)).join(', ');

function changeRow(change: ResourceChange, show: FieldFormatter, now: number): SheetRow {
  const { number, event, id, version, at, changes } = change;
  return {
    key: toChangeRowKey(number, id),
    cells: [formatLocalTimestamp(at, now), eventLabels[event], id, changeSummaryText(change, show)],
    tone: toneByEvent[event],
    details: () => [
      { label: event, text: `${id}, version ${version}, ${formatLocalTimestamp(at, now)} (node clock)` },
      ...changes.map((fieldChange): DetailLine => ({ label: null, text: fieldChangeText(fieldChange, show) })),
    ],
  };
}

/** Returns a resource's cell in one of the type-specific columns that talosctl prints. */
function cellForPrintColumn({ fields }: WatchedResource, { path }: ResourceTypeColumn, show: FieldFormatter): string {
  if (path === null) return '–';
  const field = fields.find((resourceField) => resourceField.path === path);
  return field === undefined ? '' : show(field);
}

/** A type without columns of its own shows its first fields instead. */
const specPreviewText = ({ fields }: WatchedResource, show: FieldFormatter): string =>
  fields
    .slice(0, 8)
    .map((field) => `${field.path || 'value'}: ${show(field)}`)
    .join(', ');

interface ResourceRowOptions {
  readonly own: readonly ResourceTypeColumn[];
  readonly show: FieldFormatter;
  readonly changes: readonly ResourceChange[];
}

function resourceRows({ resources }: ResourceWatch, { own, show, changes }: ResourceRowOptions): readonly SheetRow[] {
  const all = [...resources.values()].toSorted((a, b) => compareNames(a.id, b.id));
  const keys = toUniqueRowKeys(all.map(({ id }) => id));
  const last = new Map(changes.toReversed().map((change) => [change.id, change]));
  return all.map((resource, at): SheetRow => {
    const { id, version, fields, namespace, phase } = resource;
    const change = last.get(id);
    return {
      key: keys[at] ?? '',
      cells: [
        id,
        version,
        change === undefined ? '' : eventLabels[change.event],
        ...(own.length === 0
          ? [specPreviewText(resource, show)]
          : own.map((column) => cellForPrintColumn(resource, column, show))),
      ],
      ...(change === undefined ? {} : { tone: toneByEvent[change.event] }),
      details: () => [
        {
          label: 'resource',
          text: `${id}, version ${version}, phase ${phase || '–'}, namespace ${namespace || '–'}`,
        },
        ...fields.map((field): DetailLine => ({ label: null, text: `${field.path || 'value'}: ${show(field)}` })),
      ],
    };
  });
}

function resourceColumns(own: readonly ResourceTypeColumn[]): readonly SheetColumn[] {
  return [
    { title: 'ID' },
    { title: 'VERSION', align: 'right', dropOrder: 99 },
    { title: 'CHANGE' },
    ...(own.length === 0 ? [{ title: 'SPEC', grows: true } as const] : []),
    ...own.map(
      ({ title }, at): SheetColumn => ({
        title,
        ...(at > 0 ? { dropOrder: at } : {}),
        ...(at === own.length - 1 ? { grows: true } : { max: 40 }),
      }),
    ),
  ];
}

function createSecretMasker(input: TabInput): {
  readonly show: FieldFormatter;
  readonly isHidden: (field: ResourceField) => boolean;
} {
  const isAllSecret = isShownTypeSensitive(input);
  const isHidden = (field: ResourceField): boolean => isAllSecret || isSecretField(field);
  const { showsSecrets } = input.choices.resources;
  return { isHidden, show: (field) => (isHidden(field) && !showsSecrets ? hiddenSecretText : field.text) };
}

/** Shows the changes since `get TYPE --watch` started, and all existing resources. */
export function resourceWatchSheet(input: TabInput, type: string): Sheet {
  const { watch = emptyResourceWatch, hasGaps } = getLastValue(input.read('resourceWatch', [type]).loaded) ?? {};
  const { show, isHidden } = createSecretMasker(input);
  const table = getLastValue(input.read('resourceTable', [type]).loaded);
  const [id, version] = ['ID', 'VERSION'].map((title) => table?.columns.indexOf(title) ?? -1);
  const known = table && new Set(table.rows.map((cells) => `${cells[id ?? -1]} ${cells[version ?? -1]}`));
  const changes = listNewChanges(watch, known);
  const own = findShownTypeDefinition(input)?.columns ?? [];
  const hasSecrets = [...watch.resources.values()].some(({ fields }) => fields.some(isHidden));
  const from = [getReadingRequestKey('resourceWatch', type)];
  const section = (
    key: string,
    title: string,
    rest: Pick<SheetSection, 'columns' | 'rows' | 'none'>,
  ): SheetSection => ({
    key,
    title,
    from,
    ...rest,
  });
  return {
    summary: `${type}: ${watch.resources.size}, watched`,
    sections: [
      section('changes', 'Changes, newest first', {
        columns: changeColumns,
        rows: changes.map((change) => changeRow(change, show, input.now)),
        none: 'no changes since you started watching',
      }),
      section('resources', 'Current state', {
        columns: resourceColumns(own),
        rows: resourceRows(watch, { own, show, changes }),
        none: hasGaps ? 'unknown' : `this node has no ${type}`,
      }),
    ],
    notes: [
      ...(hasGaps ? [{ label: null, text: '▲ talosctl printed unreadable output; this list may be incomplete' }] : []),
      ...(watch.isCut ? [{ label: null, text: '▲ more than 2,000; only the first 2,000 are shown' }] : []),
      ...(hasSecrets ? [input.choices.resources.showsSecrets ? secretsVisibleNote : secretsMaskedNote] : []),
    ],
  };
}

import { actionKeyLabel } from '../../domain/own-keys.ts';
import { findPermissionBlocker } from '../../domain/roles.ts';
import { bundleContentLines, encryptionHelpText, sharingWarningText } from '../../domain/support/about.ts';
import { describeBundle } from '../../domain/support/words.ts';
import { pluralize } from '../../domain/words.ts';
import type { BundleStatus } from '../../state/support/support-bundle.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import { withoutRpc } from '../../views/words.ts';
import { targetNodes } from '../actions/marks.ts';
import type { SupportPlan, SupportWanted } from '../core/data-sources.ts';
import { type Binding, clusterTitle, type Screen } from '../core/screen.ts';
import { fitNames } from '../format/cells.ts';
import { type ChoiceRow, changeChoice, choiceLines, findChoiceBlocker, submitChoice } from '../pages/choice-rows.ts';
import { openPage, pageView } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { exactCommandLines } from '../text/commands.ts';
import { blank, hanging, type Line, span, statusGlyphs, type Tone, toLine } from '../text/lines.ts';

const maxNameWidth = 30;

function openSupport(screen: Screen): void {
  const { support } = screen.sources.files;
  const wanted = {
    addresses: targetNodes(screen),
    folder: support.folder(),
    encrypts: true,
    at: screen.now(),
  };
  screen.view.setState({ support: wanted });
  openPage(screen, 'support');
  support.open();
}

/** Returns empty settings if the page was never opened. */
const getSupportSettings = ({ view }: Screen): SupportWanted =>
  view.getState().support ?? { addresses: [], folder: '', encrypts: true, at: 0 };

const change = ({ view }: Screen, support: SupportWanted): void => view.setState({ support });

function listSettingRows(screen: Screen): readonly ChoiceRow<SupportWanted>[] {
  const wanted = getSupportSettings(screen);
  const { folder, encrypts } = wanted;
  const { support } = screen.sources.files;
  const blocker = support.getState().isRunning ? 'still collecting' : null;
  return [
    {
      key: 'folder',
      label: 'Directory',
      value: sanitizeLine(folder),
      help: '',
      blocker,
      typed: {
        text: folder,
        refuses: (text) => (text === '' ? 'type a directory' : null),
        take: (text) => ({ ...wanted, folder: text }),
      },
    },
    ...(support.canEncrypt() === true
      ? [
          {
            key: 'encrypts',
            label: 'Encrypted',
            value: encrypts ? 'yes; only Sidero Labs can read it' : 'no; you can open it',
            help: '',
            blocker,
            next: () => ({ ...wanted, encrypts: !encrypts }),
          },
        ]
      : []),
  ];
}

/** The key is the name of a setting or the address of a node. */
function rowAtCursor(screen: Screen): string {
  const { cursor } = pageView(screen, 'support');
  const keys = [...listSettingRows(screen).map(({ key }) => key), ...getSupportSettings(screen).addresses];
  return keys.find((key) => key === cursor) ?? 'folder';
}

const settingAtCursor = (screen: Screen): ChoiceRow<SupportWanted> | undefined =>
  listSettingRows(screen).find(({ key }) => key === rowAtCursor(screen));

/** The timestamp is renewed so that each collection gets new file names. */
function start(screen: Screen): void {
  const wanted = { ...getSupportSettings(screen), at: screen.now() };
  change(screen, wanted);
  screen.sources.files.support.start(wanted);
}

/** Leaving the page cancels collecting, because an incomplete bundle is useless. */
function leave(screen: Screen): void {
  const { support } = screen.sources.files;
  if (support.getState().isRunning) {
    screen.showNote('stopped; the unfinished bundle is deleted, finished ones are kept');
  }
  support.close();
}

/** Returns the glyph, text and tone for a node's collection status. */
function describeNodeStatus(part: BundleStatus | undefined): readonly [string, string, Tone] {
  if (!part) return ['', 'not collected yet', 'dim'];
  const { collected, state, progress } = part;
  if (state === 'waiting') return ['', 'waiting', 'dim'];
  if (state === 'collecting') return [statusGlyphs.reading, progress ?? 'collecting', 'reading'];
  if (!collected || 'problem' in collected) {
    return [statusGlyphs.blocked, `not collected: ${collected?.problem ?? 'stopped'}`, 'blocked'];
  }
  const { problems } = collected.bundle;
  const [summary = ''] = describeBundle(collected.bundle);
  return problems.length === 0
    ? [statusGlyphs.passed, summary, 'passed']
    : [statusGlyphs.warning, `${summary}; incomplete`, 'warning'];
}

function findNodeProgress(screen: Screen, address: string): BundleStatus | undefined {
  return screen.sources.files.support.getState().parts.find((part) => part.address === address);
}

function findNodePlan(screen: Screen, address: string): SupportPlan | undefined {
  return screen.sources.files.support.plan(getSupportSettings(screen)).find((one) => one.address === address);
}

/** Lists the settings and then one line per node, with all values aligned in one column. */
function settingAndNodeLines(screen: Screen): readonly Line[] {
  const settings = listSettingRows(screen);
  const nodes = getSupportSettings(screen).addresses.map((address) => ({ name: screen.nodeName(address), address }));
  const names = fitNames(nodes, maxNameWidth);
  const width = Math.max(...[...settings.map(({ label }) => label), ...names].map(displayWidth));
  const states = nodes.map(({ address, name }, at) => {
    const [glyph, text, tone] = describeNodeStatus(findNodeProgress(screen, address));
    const state = [glyph, sanitizeLine(text)].filter(Boolean).join(' ');
    return [span(fitToWidth(names[at] ?? name, width)), span(`  ${state}`, tone)];
  });
  return [...choiceLines(settings.map((one) => ({ ...one, label: fitToWidth(one.label, width) }))), ...states];
}

/** Returns the directory, or the command for the selected node. */
export function supportValueAtCursor(screen: Screen): string {
  const row = rowAtCursor(screen);
  if (row === 'folder') return getSupportSettings(screen).folder;
  const plan = findNodePlan(screen, row);
  return plan ? screen.upgrade.shown(plan.command) : '';
}

function aboutLines(screen: Screen, columns: number): readonly Line[] {
  const canEncrypt = screen.sources.files.support.canEncrypt() === true;
  return [
    ...bundleContentLines.flatMap((text) => hanging(' • ', text, columns)),
    blank,
    ...hanging(` ${statusGlyphs.warning} `, sharingWarningText, columns, 'warning'),
    ...(canEncrypt ? hanging(' ', encryptionHelpText, columns) : []),
  ];
}

function resultLines({ collected }: BundleStatus, columns: number): readonly Line[] {
  if (!collected) return [];
  if ('problem' in collected) {
    return hanging(` ${statusGlyphs.blocked} `, sanitizeLine(collected.problem), columns, 'blocked');
  }
  const { problems, entries, file } = collected.bundle;
  const [, ...more] = describeBundle(collected.bundle);
  const saved = sanitizeLine(`${file}, only you can read it (0600)`);
  return [
    ...hanging(` ${statusGlyphs.passed} `, saved, columns, 'passed'),
    ...more.flatMap((text) => hanging(' ', text, columns)),
    ...problems.flatMap(({ source, message }) =>
      hanging(` ${statusGlyphs.warning} `, sanitizeLine(`${source}: ${withoutRpc(message)}`), columns, 'warning'),
    ),
    ...(entries ?? []).map(({ name }) => toLine(`   ${name}`, 'dim')),
  ];
}

function nodeLines(screen: Screen, address: string, columns: number): readonly Line[] {
  const part = findNodeProgress(screen, address);
  const plan = findNodePlan(screen, address);
  const isOpen = !part || part.state === 'waiting' || part.state === 'collecting';
  return [
    ...(part ? resultLines(part, columns) : []),
    ...(isOpen && plan ? hanging(' to ', sanitizeLine(plan.file), columns) : []),
    ...(plan ? exactCommandLines(screen.upgrade.shown(plan.command), columns) : []),
  ];
}

/** Returns e.g. "1 of 3 collected, 1 failed". */
function summary(screen: Screen): string {
  const { parts, isRunning } = screen.sources.files.support.getState();
  const count = (state: BundleStatus['state']): number => parts.filter((part) => part.state === state).length;
  if (pageView(screen, 'support').field) return 'answer below, or press Esc';
  if (parts.length === 0)
    return `press ${actionKeyLabel('write', 'w')} to collect; takes up to a few minutes per node and changes nothing`;
  const failed = count('failed') === 0 ? '' : `, ${count('failed')} failed`;
  const going = isRunning ? `${statusGlyphs.reading} ` : '';
  return `${going}${count('done')} of ${parts.length} collected${failed}`;
}

function content(screen: Screen, columns: number): PageContent {
  const settings = listSettingRows(screen);
  const row = rowAtCursor(screen);
  const { addresses } = getSupportSettings(screen);
  const isNode = addresses.includes(row);
  const title = ` Support bundle · ${clusterTitle(screen)} · ${pluralize(addresses.length, 'node')}`;
  return {
    head: [toLine(title, 'bold'), toLine(` ${summary(screen)}`)],
    gapAfter: 2,
    rows: settingAndNodeLines(screen),
    keys: [...settings.map(({ key }) => key), ...addresses],
    title: isNode ? screen.nodeName(row) : 'what each file holds',
    details: isNode ? nodeLines(screen, row, columns) : aboutLines(screen, columns),
  };
}

/** This page shows the target directory, the contents and the progress of support bundles. */
export const supportPage: PageDefinition = {
  content,
  field: {
    label: () => ' Directory:',
    hint: () => 'Esc cancels',
    submit: (screen, field) =>
      submitChoice(screen, 'support', listSettingRows(screen), field, (wanted) => change(screen, wanted)),
    confirms: () => false,
  },
  onClose: leave,
};

export const supportBindings: readonly Binding[] = [
  {
    name: 'support',
    keys: ['B'],
    focus: ['table'],
    footer: null,
    isRowAction: true,
    description: 'collect support bundles: logs and resources, one file per node; changes nothing',
    unavailable: (screen) =>
      targetNodes(screen).length === 0 ? 'no node is selected' : findPermissionBlocker(screen.cluster(), 'support'),
    run: openSupport,
  },
  {
    keys: ['enter', ' '],
    focus: ['support'],
    footer: 'change',
    description: 'edit this row, or switch its value',
    unavailable: (screen) => findChoiceBlocker(settingAtCursor(screen)),
    run(screen) {
      const setting = settingAtCursor(screen);
      if (setting) changeChoice(screen, 'support', setting, (wanted) => change(screen, wanted));
    },
  },
  {
    name: 'write',
    keys: ['w'],
    focus: ['support'],
    footer: 'collect',
    description: 'collect one node at a time, one file each; leaving the page stops it',
    unavailable: ({ sources }) => (sources.files.support.getState().isRunning ? 'already collecting' : null),
    run: start,
  },
];

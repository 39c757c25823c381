import { pluralize } from '../../domain/base/count-text.ts';
import type { Answer } from '../../domain/base/frame.ts';
import { describeBundle } from '../../domain/support/bundle-summary.ts';
import {
  bundleContentLines,
  encryptedBundleText,
  encryptionHelpText,
  sharingWarningText,
} from '../../domain/support/bundle-texts.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import type { BundleStatus } from '../../state/support/support-bundle.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import { withoutRpcWrapping } from '../../views/format.ts';
import { getTargetAddresses } from '../actions/marks.ts';
import type { SupportBundlePlan, SupportBundleRequest } from '../core/data-sources.ts';
import { bindKeys, type Screen } from '../core/screen.ts';
import { fitNodeNames } from '../format/cells.ts';
import { type ChoiceRow, choiceLines, createChoiceBinding, defineChoiceField } from '../pages/choice-rows.ts';
import { getPageViewState, openPage } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { fullCommandLines } from '../text/command-lines.ts';
import { blankLine, type Line, span, statusGlyphs, type Tone, toLine, wrapHanging } from '../text/lines.ts';

const maxNameWidth = 30;

function openSupportPage(screen: Screen): void {
  const { support } = screen.sources.files;
  const request = {
    addresses: getTargetAddresses(screen),
    folder: support.folder(),
    encrypts: true,
    at: screen.now(),
  };
  screen.view.setState({ support: request });
  openPage(screen, 'support');
  support.open();
}

/** Returns empty settings if the page was never opened. */
const getSupportSettings = ({ view }: Screen): SupportBundleRequest =>
  view.getState().support ?? { addresses: [], folder: '', encrypts: true, at: 0 };

const setSupportSettings = ({ view }: Screen, support: SupportBundleRequest): void => view.setState({ support });

function listSettingRows(screen: Screen): readonly ChoiceRow<SupportBundleRequest>[] {
  const request = getSupportSettings(screen);
  const { folder, encrypts } = request;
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
        take: (text) => ({ ...request, folder: text }),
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
            next: () => ({ ...request, encrypts: !encrypts }),
          },
        ]
      : []),
  ];
}

/** Returns the key of the selected row, which is the name of a setting or the address of a node. */
function getSelectedRowKey(screen: Screen): string {
  const { cursor } = getPageViewState(screen, 'support');
  const keys = [...listSettingRows(screen).map(({ key }) => key), ...getSupportSettings(screen).addresses];
  return keys.find((key) => key === cursor) ?? 'folder';
}

const getSelectedSetting = (screen: Screen): ChoiceRow<SupportBundleRequest> | undefined =>
  listSettingRows(screen).find(({ key }) => key === getSelectedRowKey(screen));

/** The timestamp is renewed so that each collection gets new file names. */
function startCollecting(screen: Screen): void {
  const request = { ...getSupportSettings(screen), at: screen.now() };
  setSupportSettings(screen, request);
  screen.sources.files.support.start(request);
}

/** Leaving the page cancels collecting, because an incomplete bundle is useless. */
function handlePageClose(screen: Screen): void {
  const { support } = screen.sources.files;
  if (support.getState().isRunning) {
    screen.showNote('stopped; the unfinished bundle is deleted, finished ones are kept');
  }
  support.close();
}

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

function findNodePlan(screen: Screen, address: string): SupportBundlePlan | undefined {
  return screen.sources.files.support.plan(getSupportSettings(screen)).find((plan) => plan.address === address);
}

/** Lists the settings and then one line per node, with all values aligned in one column. */
function settingAndNodeLines(screen: Screen): readonly Line[] {
  const settings = listSettingRows(screen);
  const nodes = getSupportSettings(screen).addresses.map((address) => ({ name: screen.nodeName(address), address }));
  const names = fitNodeNames(nodes, maxNameWidth);
  const width = Math.max(...[...settings.map(({ label }) => label), ...names].map(displayWidth));
  const states = nodes.map(({ address, name }, at) => {
    const [glyph, text, tone] = describeNodeStatus(findNodeProgress(screen, address));
    const state = [glyph, sanitizeLine(text)].filter(Boolean).join(' ');
    return [span(fitToWidth(names[at] ?? name, width)), span(`  ${state}`, tone)];
  });
  return [...choiceLines(settings.map((row) => ({ ...row, label: fitToWidth(row.label, width) }))), ...states];
}

/** Returns the directory, or the command for the selected node. */
export function getSelectedSupportValue(screen: Screen): string {
  const row = getSelectedRowKey(screen);
  if (row === 'folder') return getSupportSettings(screen).folder;
  const plan = findNodePlan(screen, row);
  return plan ? screen.upgrade.shown(plan.command) : '';
}

const sharingWarningLines = (isEncrypted: boolean, columns: number): readonly Line[] =>
  wrapHanging(` ${statusGlyphs.warning} `, isEncrypted ? encryptedBundleText : sharingWarningText, columns, 'warning');

function aboutBundleLines(screen: Screen, columns: number): readonly Line[] {
  const canEncrypt = screen.sources.files.support.canEncrypt() === true;
  return [
    ...sharingWarningLines(canEncrypt && getSupportSettings(screen).encrypts, columns),
    blankLine,
    ...bundleContentLines.flatMap((text) => wrapHanging(' • ', text, columns)),
    ...(canEncrypt ? wrapHanging(' ', encryptionHelpText, columns) : []),
  ];
}

function bundleResultLines({ collected }: BundleStatus, columns: number): readonly Line[] {
  if (!collected) return [];
  if ('problem' in collected) {
    return wrapHanging(` ${statusGlyphs.blocked} `, sanitizeLine(collected.problem), columns, 'blocked');
  }
  const { problems, entries, file } = collected.bundle;
  const [, ...more] = describeBundle(collected.bundle);
  const saved = sanitizeLine(`${file}, only you can read it (0600)`);
  return [
    ...wrapHanging(` ${statusGlyphs.passed} `, saved, columns, 'passed'),
    ...more.flatMap((text) => wrapHanging(' ', text, columns)),
    ...problems.flatMap(({ source, message }) =>
      wrapHanging(
        ` ${statusGlyphs.warning} `,
        sanitizeLine(`${source}: ${withoutRpcWrapping(message)}`),
        columns,
        'warning',
      ),
    ),
    ...sharingWarningLines(entries === null, columns),
    ...(entries ?? []).map(({ name }) => toLine(`   ${name}`, 'dim')),
  ];
}

function nodeDetailLines(screen: Screen, address: string, columns: number): readonly Line[] {
  const part = findNodeProgress(screen, address);
  const plan = findNodePlan(screen, address);
  const isPending = !part || part.state === 'waiting' || part.state === 'collecting';
  return [
    ...(part ? bundleResultLines(part, columns) : []),
    ...(isPending && plan ? wrapHanging(' to ', sanitizeLine(plan.file), columns) : []),
    ...(plan ? fullCommandLines(screen.upgrade.shown(plan.command), columns) : []),
  ];
}

function getSupportAnswer(screen: Screen): Answer {
  const { parts, isRunning } = screen.sources.files.support.getState();
  const count = (state: BundleStatus['state']): number => parts.filter((part) => part.state === state).length;
  if (parts.length === 0) {
    const nodes = pluralize(getSupportSettings(screen).addresses.length, 'node');
    return {
      mood: 'plain',
      text: `Collect support bundles from ${nodes}? It changes nothing.`,
      aside: 'may take minutes',
    };
  }
  const failed = count('failed') === 0 ? '' : `, ${count('failed')} failed`;
  const text = `Support bundles: ${count('done')} of ${parts.length} collected${failed}`;
  if (isRunning) return { mood: 'plain', text: `${text} …` };
  if (failed !== '') return { mood: 'failure', text: `${text}.` };
  return { mood: count('done') === parts.length ? 'done' : 'plain', text: `${text}.` };
}

function buildSupportContent(screen: Screen, columns: number): PageContent {
  const settings = listSettingRows(screen);
  const row = getSelectedRowKey(screen);
  const { addresses } = getSupportSettings(screen);
  const isNode = addresses.includes(row);
  return {
    answer: getSupportAnswer(screen),
    head: [],
    rows: settingAndNodeLines(screen),
    keys: [...settings.map(({ key }) => key), ...addresses],
    title: isNode ? screen.nodeName(row) : 'what each file holds',
    details: isNode ? nodeDetailLines(screen, row, columns) : aboutBundleLines(screen, columns),
  };
}

const supportBindings = bindKeys('support', [
  {
    name: 'support',
    keys: ['B'],
    focus: ['table'],
    isRowAction: true,
    description: 'collect support bundles: logs and resources, one file per node; changes nothing',
    searchNames: ['support bundle', 'support'],
    unavailable: (screen) =>
      getTargetAddresses(screen).length === 0
        ? 'no node is selected'
        : findPermissionBlocker(screen.cluster(), 'support'),
    run: openSupportPage,
  },
  createChoiceBinding('support', getSelectedSetting, setSupportSettings),
  {
    name: 'write',
    keys: ['w'],
    footer: 'collect',
    description: 'collect one node at a time, one file each; leaving the page stops it',
    unavailable: ({ sources }) => (sources.files.support.getState().isRunning ? 'already collecting' : null),
    run: startCollecting,
  },
]);

/** This page shows the target directory, the contents and the progress of support bundles. */
export const supportPage: PageDefinition = {
  source: ({ sources }) => ({ store: sources.files.support }),
  bindings: supportBindings,
  content: buildSupportContent,
  field: { ...defineChoiceField('support', listSettingRows, setSupportSettings), label: () => ' Directory:' },
  onClose: handlePageClose,
};

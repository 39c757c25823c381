import { getCurrentApps, listTroubledApps } from '../../domain/apps/summary.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isApplicationFinding } from '../../domain/cluster/status/finding-kinds.ts';
import type { DiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import { canBeMuted, type DoctorFinding, getFindingLink, toFindingFault } from '../../domain/doctor/finding.ts';
import { memoizeByLog } from '../../domain/doctor/kernel/kernel-log.ts';
import { cleanLogLine, formatLogQuote, parseEvidenceLine } from '../../domain/doctor/logs/evidence-line.ts';
import { isFindingAbout } from '../../domain/doctor/pods/applications.ts';
import { levelLetters } from '../../domain/logs/level.ts';
import { getPatternKey } from '../../domain/logs/pattern-key.ts';
import { createKernelLogSource, createServiceLogSource } from '../../domain/logs/source.ts';
import { formatLogTime } from '../../domain/logs/times.ts';
import { shouldShowNotice } from '../../domain/releases/notices.ts';
import { selectShownAdvice } from '../../state/advice.ts';
import { createDetailsLookup } from '../../state/doctor/select-diagnosis.ts';
import { selectFindings } from '../../state/findings.ts';
import { selectReleaseNotices } from '../../state/release-notices.ts';
import { truncate } from '../../text/width.ts';
import type { DoctorRow } from '../../views/doctor-rows.ts';
import { showCrashLog } from '../apps/apps-page.ts';
import { defineKeyAction, type KeyBinding, type Screen } from '../core/screen.ts';
import { planMute, toAppMuteTarget } from '../mutes/commands.ts';
import { closeAllPages, openPage, updatePageView } from '../pages/commands.ts';
import { getViewNodeAtCursor, getViewRowAtCursor } from '../pages/view-table.ts';
import { openNodeScreen, showTabLog, updateTabChoices } from '../tabs/commands.ts';
import { blankLine, type Line, span, toLine } from '../text/lines.ts';
import { openWizardAndRefresh } from '../upgrade/commands.ts';
import { createViewPage } from '../views/view-page.ts';
import { canRunStep, planFix } from './fix.ts';

/** The excerpt is omitted if fewer lines than this fit, because it would add nothing to the quote above it. */
const minExcerptLines = 4;
/** A blank line and the heading take this many rows. */
const headingRows = 2;
/** Only this many lines at the end of a log are searched, because each must be parsed and kernel logs can be long. */
const maxSearchedLines = 2000;

interface LoadedLog {
  readonly name: string;
  readonly lines: readonly string[];
}

/** Returns the logs that the finding refers to and that the doctor has already read, most relevant first. */
function listEvidenceLogs(
  { evidenceLogs = [], opens }: DoctorFinding,
  getDetail: DiagnosedNode['getDetail'],
): readonly LoadedLog[] {
  const named = evidenceLogs.filter(({ about }) => about === undefined);
  const opened = opens && 'log' in opens ? [{ kind: 'service', name: opens.log }] : [];
  return [...named, ...opened].flatMap(({ kind, name }) => {
    const own = name === 'kernel' ? 'kernelLog' : name === 'etcd' ? 'etcdLog' : null;
    const read = getDetail(kind === 'service' ? 'serviceLog' : 'containerLog', name);
    const lines = getLastValue(read) ?? (own && getLastValue(getDetail(own)));
    // A container's ID is NAMESPACE/POD:NAME:HASH.
    return lines?.length ? [{ name: name.split(':')[1] ?? name, lines }] : [];
  });
}

/** Every key press redraws the page. */
const cleanLines = memoizeByLog((lines: readonly string[]) =>
  lines.map((line, at) => (at < lines.length - maxSearchedLines ? '' : cleanLogLine(line))),
);

/** Returns the index of the last line that the finding quotes, or -1 if it quotes none. */
function findQuotedLine({ evidence = [] }: DoctorFinding, lines: readonly string[]): number {
  return cleanLines(lines).findLastIndex((text) => text !== '' && evidence.some((one) => one.text.includes(text)));
}

/** An excerpt reaches back no further, however many of its lines are repeats. */
const maxExcerptSpan = 200;

/** Returns the indexes of the lines before `end`. The quoted line stands for its repeats. */
function listExcerptLines(lines: readonly string[], end: number, quoted: number): readonly number[] {
  const start = Math.max(0, end - maxExcerptSpan);
  const indexes = Array.from({ length: end - start }, (_, offset) => start + offset);
  if (quoted < 0) return indexes;
  const cleaned = cleanLines(lines);
  const quotedKey = getPatternKey(cleaned[quoted] ?? '');
  return indexes.filter((index) => index === quoted || getPatternKey(cleaned[index] ?? '') !== quotedKey);
}

/** Shows the selected finding's log around the quoted line, in at most `rows` lines. Without a quote, it shows the end. */
function evidenceLogLines(screen: Screen, columns: number, rows: number): readonly Line[] {
  const row = getViewRowAtCursor(screen, 'doctor') as DoctorRow | undefined;
  const count = rows - headingRows;
  if (!row || count < minExcerptLines) return [];
  const { finding } = row;
  const address = finding.node ?? getViewNodeAtCursor(screen, 'doctor');
  if (address === null) return [];
  const logs = listEvidenceLogs(finding, createDetailsLookup(screen.sources.doctor.getState().nodes.get(address))).map(
    (log) => ({
      ...log,
      quoted: findQuotedLine(finding, log.lines),
    }),
  );
  const log = logs.find(({ quoted }) => quoted >= 0) ?? logs[0];
  if (!log) return [];
  const { name, lines, quoted } = log;
  // What led to the error matters more than what followed it.
  const end = quoted < 0 ? lines.length : Math.max(count, quoted + 1 + Math.floor(count / 4));
  const shown = listExcerptLines(lines, Math.min(end, lines.length), quoted).slice(-count);
  if (shown.length === 1 && quoted >= 0) return [];
  const { clock } = screen.cluster();
  const heading = `${screen.nodeName(address)} · ${name} log, ${quoted < 0 ? 'last lines' : 'around the quoted line'}`;
  return [
    blankLine,
    toLine(truncate(` ${heading}`, columns), 'bold'),
    ...shown.map((index) => {
      const line = parseEvidenceLine(lines[index] ?? '', clock);
      const isQuoted = index === quoted;
      const head = ` ${isQuoted ? '→' : ' '} ${formatLogTime(line.time, 'local', clock)} `;
      const tone = line.level >= 4 ? 'blocked' : line.level === 3 ? 'warning' : isQuoted ? 'bold' : 'dim';
      const body = truncate(`${levelLetters[line.level]} ${formatLogQuote(line)}`, columns - head.length - 1);
      return [span(head, isQuoted ? 'bold' : 'dim'), span(body, tone)];
    }),
  ];
}

const getSelectedRow = (screen: Screen) => getViewRowAtCursor(screen, 'doctor') as DoctorRow | undefined;
const getSelectedFinding = (screen: Screen) => getSelectedRow(screen)?.finding;

/** For a finding about the whole cluster, this is the node selected in the table. */
const getFindingNode = (screen: Screen): string | null => getViewNodeAtCursor(screen, 'doctor') ?? screen.selectedId();

/** Returns the pod that a finding is about, as NAMESPACE/NAME. A static pod is named after its node. */
function getFindingPod({ key, pods, evidenceLogs }: DoctorFinding, node: string): string | undefined {
  const [kind, component] = key.split(':');
  const logged = evidenceLogs?.find((log) => log.kind === 'container')?.name.split(':')[0];
  return pods?.[0] ?? logged ?? (kind === 'static-pod' ? `kube-system/${component}-${node}` : undefined);
}

function selectFindingPod(screen: Screen, finding: DoctorFinding, address: string): void {
  const pod = getFindingPod(finding, screen.nodeName(address));
  if (pod) updatePageView(screen, 'node-containers', { cursor: `pod:${pod}`, filter: '' });
}

/** Opens the tab, log or resource that shows more about the finding. */
function openFindingDetails(screen: Screen): void {
  const finding = getSelectedFinding(screen);
  const address = getFindingNode(screen);
  if (!finding) return;
  const opens = getFindingLink(finding);
  const crashed = [...(getCurrentApps(screen.cluster())?.values() ?? [])]
    .flatMap(({ pods }) => pods)
    .find(
      ({ id, crash }) => crash && (finding.pods?.includes(id) || finding.evidenceLogs?.[0]?.name.startsWith(`${id}:`)),
    );
  if (crashed) void showCrashLog(screen, crashed);
  else if ('tab' in opens && opens.tab === 'etcd') openPage(screen, 'etcd');
  else if (address === null) return;
  else if ('log' in opens) {
    screen.view.setState({ selected: address });
    // Before Talos 1.12, only dmesg has the kernel's log.
    const source = opens.log === 'kernel' ? createKernelLogSource(address) : createServiceLogSource(address, opens.log);
    showTabLog(screen, source);
  } else {
    if ('type' in opens) updateTabChoices(screen, 'resources', { type: opens.type, id: opens.id, isWatched: false });
    openNodeScreen(screen, address, 'tab' in opens ? opens.tab : 'resources');
    selectFindingPod(screen, finding, address);
  }
}

const findNoFindingBlocker = (screen: Screen): string | null =>
  getSelectedFinding(screen) === undefined ? 'nothing is wrong' : null;

const fixFindingAction = defineKeyAction((screen) => {
  const row = getSelectedRow(screen);
  if (!row) return 'nothing is wrong';
  return planFix(screen, selectShownAdvice(screen.cluster(), row.finding.steps));
});

/** A finding on several nodes is muted one node at a time, starting with the selected one. */
const muteFindingAction = defineKeyAction((screen) => {
  const row = getSelectedRow(screen);
  if (!row) return 'nothing is wrong';
  if (!row.isCause) return 'only a cause can be muted';
  const address = getViewNodeAtCursor(screen, 'doctor');
  const finding = row.group.each.find(({ node }) => node === address) ?? row.finding;
  if (!canBeMuted(finding)) return 'a kernel oops cannot be muted';
  const apps = isApplicationFinding(finding) ? listTroubledApps(screen.cluster()) : [];
  const targets = apps.filter((app) => isFindingAbout(finding, app)).map(toAppMuteTarget);
  if (targets.length > 0) return planMute(screen, targets);
  const text = finding.node === null ? finding.text : `${screen.nodeName(finding.node)}: ${finding.text}`;
  return planMute(screen, [{ ...toFindingFault(finding), text }]);
});

const isQuorumLost = (screen: Screen): boolean =>
  selectFindings(screen.cluster()).some(({ name }) => name === 'etcd-quorum');

const restoreAction = defineKeyAction((screen) => {
  const restore = screen.bindingOf('V', 'table');
  if (!restore || !isQuorumLost(screen)) return 'etcd has not lost its quorum';
  return restore.unavailable?.(screen) ?? (() => restore.run(screen));
});

const doctorBindings: readonly KeyBinding[] = [
  {
    name: 'restore',
    keys: ['V'],
    focus: ['doctor'],
    footer: 'restore',
    description: 'restore etcd from a backup, if its quorum is lost for good',
    ...restoreAction,
  },
  {
    name: 'fix',
    keys: ['f'],
    focus: ['doctor'],
    footer: 'fix',
    footerNow: (screen) => getSelectedFinding(screen)?.steps?.find(canRunStep)?.action ?? 'fix',
    description: 'apply the suggested fix; asks first',
    ...fixFindingAction,
  },
  {
    keys: ['enter'],
    focus: ['doctor'],
    footer: 'open',
    description: 'open the related log or tab',
    unavailable: findNoFindingBlocker,
    run: openFindingDetails,
  },
  {
    name: 'copy',
    keys: ['y'],
    focus: ['doctor'],
    footer: 'copy command',
    description: 'copy the suggested command, or the problem',
    unavailable: findNoFindingBlocker,
    async run(screen) {
      const finding = getSelectedFinding(screen);
      if (!finding) return;
      const { commands } = selectShownAdvice(screen.cluster(), finding.steps);
      const text = commands.length > 0 ? commands.join('\n') : `${finding.text}. ${finding.next}`;
      screen.showNote(await screen.exporter.copy(text));
    },
  },
  {
    name: 'mute',
    keys: ['m'],
    focus: ['doctor'],
    footer: 'mute',
    description: 'mute this finding on one node',
    ...muteFindingAction,
  },
  {
    name: 'unmute',
    keys: ['M'],
    focus: ['doctor'],
    footer: 'unmute',
    description: 'choose what to unmute, or to mute always',
    unavailable: (screen) => (screen.cluster().incidents?.mutes.length ? null : 'nothing is muted'),
    run: (screen) => openPage(screen, 'mutes'),
  },
  {
    name: 'upgrade',
    keys: ['u'],
    focus: ['doctor', 'node-security'],
    footer: 'upgrade',
    footerNow: (screen) => (isQuorumLost(screen) ? null : 'upgrade'),
    description: 'plan an upgrade, if Talos or Kubernetes is behind',
    unavailable: (screen) =>
      selectReleaseNotices(screen.cluster()).some(shouldShowNotice) ? null : 'no upgrade is known to be due',
    run(screen) {
      closeAllPages(screen);
      openWizardAndRefresh(screen);
    },
  },
];

export const doctorPage = createViewPage('doctor', {
  source: ({ sources }) => ({ store: sources.doctor, refresh: sources.doctor.start }),
  bindings: doctorBindings,
  filler: evidenceLogLines,
  isOffered: () => true,
  onClose: ({ sources }) => sources.doctor.stop(),
});

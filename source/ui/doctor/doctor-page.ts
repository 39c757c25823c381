import { getCurrentApps, listProblemApps } from '../../domain/apps/summary.ts';
import { isApplicationFinding } from '../../domain/cluster/status/finding-kinds.ts';
import { canBeMuted, type DoctorFinding, getFindingLink, toFindingFault } from '../../domain/doctor/finding.ts';
import { isFindingAbout } from '../../domain/doctor/pods/system-pods.ts';
import { createKernelLogSource, createServiceLogSource } from '../../domain/logs/source.ts';
import { shouldShowNotice } from '../../domain/releases/notices.ts';
import { selectShownAdvice } from '../../state/advice.ts';
import { selectFindings } from '../../state/findings.ts';
import { selectReleaseNotices } from '../../state/release-notices.ts';
import { doctorView } from '../../views/doctor.ts';
import type { DoctorRow } from '../../views/doctor-rows.ts';
import { showCrashLog } from '../apps/apps-page.ts';
import { bindKeys, defineKeyAction, type Screen } from '../core/screen.ts';
import { planMute, toAppMuteTarget } from '../mutes/commands.ts';
import { closeAllPages, openPage, updatePageView } from '../pages/commands.ts';
import { getViewNodeAtCursor, getViewRowAtCursor } from '../pages/view-table.ts';
import { openNodeScreen, showTabLog, updateTabChoices } from '../tabs/commands.ts';
import { openWizardAndRefresh } from '../upgrade/commands.ts';
import { createViewPage } from '../views/view-page.ts';
import { canRunStep, planFix } from './fix.ts';

const getSelectedRow = (screen: Screen) => getViewRowAtCursor(screen, 'doctor') as DoctorRow | undefined;
const getSelectedFinding = (screen: Screen) => getSelectedRow(screen)?.finding;

/** For a finding about the whole cluster, this is the node selected in the table. */
const getFindingNode = (screen: Screen): string | null => getViewNodeAtCursor(screen, 'doctor') ?? screen.selectedId();

/** Returns the pod that a finding is about, as NAMESPACE/NAME. A static pod is named after its node. */
function getFindingPod({ subject, pods, evidenceLogs }: DoctorFinding, node: string): string | undefined {
  const logged = evidenceLogs?.find((log) => log.kind === 'container')?.name.split(':')[0];
  return pods?.[0] ?? logged ?? (subject?.kind === 'static pod' ? `kube-system/${subject.name}-${node}` : undefined);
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
  getSelectedFinding(screen) === undefined ? doctorView.none : null;

const fixFindingAction = defineKeyAction((screen) => {
  const row = getSelectedRow(screen);
  if (!row) return doctorView.none;
  return planFix(screen, selectShownAdvice(screen.cluster(), row.finding.steps));
});

/** A finding on several nodes is muted one node at a time, starting with the selected one. */
const muteFindingAction = defineKeyAction((screen) => {
  const row = getSelectedRow(screen);
  if (!row) return doctorView.none;
  if (!row.isCause) return 'only a cause can be muted';
  const address = getViewNodeAtCursor(screen, 'doctor');
  const finding = row.group.each.find(({ node }) => node === address) ?? row.finding;
  if (!canBeMuted(finding)) return 'a kernel oops cannot be muted';
  const apps = isApplicationFinding(finding) ? listProblemApps(screen.cluster()) : [];
  const targets = apps.filter((app) => isFindingAbout(finding, app)).map(toAppMuteTarget);
  if (targets.length > 0) return planMute(screen, targets);
  const text = finding.node === null ? finding.text : `${screen.nodeName(finding.node)}: ${finding.text}`;
  return planMute(screen, [{ ...toFindingFault(finding), text }]);
});

const isQuorumLost = (screen: Screen): boolean =>
  selectFindings(screen.cluster()).some(({ name }) => name === 'etcd-quorum');

const restoreAction = defineKeyAction((screen) => {
  const restore = screen.bindingOf('V', 'table');
  if (!restore || !isQuorumLost(screen)) return 'etcd is not known to have lost its quorum';
  return restore.unavailable?.(screen) ?? (() => restore.run(screen));
});

const doctorBindings = bindKeys('doctor', [
  {
    name: 'restore',
    keys: ['V'],
    footer: 'restore',
    description: 'restore etcd from a backup, if its quorum is lost for good',
    ...restoreAction,
  },
  {
    name: 'fix',
    keys: ['f'],
    footer: 'fix',
    footerNow: (screen) => getSelectedFinding(screen)?.steps?.find(canRunStep)?.action ?? 'fix',
    description: 'apply the suggested fix; asks first',
    ...fixFindingAction,
  },
  {
    keys: ['enter'],
    footer: 'open',
    description: 'open the related log or tab',
    unavailable: findNoFindingBlocker,
    run: openFindingDetails,
  },
  {
    name: 'copy',
    keys: ['y'],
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
    footer: 'mute',
    description: 'mute this finding on one node',
    ...muteFindingAction,
  },
  {
    name: 'unmute',
    keys: ['M'],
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
]);

export const doctorPage = createViewPage('doctor', {
  source: ({ sources }) => ({ store: sources.doctor, refresh: sources.doctor.start }),
  bindings: doctorBindings,
  isOffered: () => true,
  onClose: ({ sources }) => sources.doctor.stop(),
});

import { capitalize } from '../../base/count-text.ts';
import { findSubjectName } from '../../cluster/status/finding-subject.ts';
import { matchSettings, matchSettingsOrParents } from '../../talos/setting-places.ts';
import { choosePeers } from '../differences/compare.ts';
import { isLoggedByPeer, listOwnSettings } from '../differences/of-peers.ts';
import type { FindingPass } from '../finding.ts';

/** Nodes differ in many harmless ways, so a setting counts only if the component that logs the error reads it. */
const settingsByComponent: Readonly<Record<string, RegExp>> = {
  'kube-apiserver': matchSettingsOrParents(
    'apiServer',
    'apiServerPort',
    'endpoint',
    'serviceAccount',
    'authentication',
    'authorization',
    'kubernetesCa',
  ),
  'kube-controller-manager': matchSettings('controllerManager', 'clusterNetwork'),
  'kube-scheduler': matchSettings('scheduler'),
  kubelet: matchSettingsOrParents('kubeletFlags', 'kubeletConfig'),
  cri: matchSettings('registries', 'files', 'runtimeSpec'),
  etcd: matchSettings('etcd'),
};

/** An error that goes on, on one node only, beside a setting that only this node has, is a problem. */
export const withTellingNotices: FindingPass = (findings, { diagnosedNodes: nodes }) => {
  const notices = Map.groupBy(
    findings.filter(({ name }) => name === 'log-errors'),
    ({ key }) => key,
  );
  return findings.map((finding) => {
    const read = notices.get(finding.key)?.length === 1 && settingsByComponent[findSubjectName(finding, 'log') ?? ''];
    const own = read && nodes.find(({ node }) => node.address === finding.node);
    if (!read || !own) return finding;
    const peers = choosePeers([own], nodes);
    const [setting] = listOwnSettings(own, peers, read);
    if (!setting || isLoggedByPeer(finding.evidence?.map(({ text }) => text) ?? [], peers)) return finding;
    const next = `${capitalize(setting.what)}. Make that the same as on the others, unless it is intended.`;
    return { ...finding, severity: 'warning', mutedAs: 'notice', next };
  });
};

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { AppRecorder } from '../../../../source/domain/apps/recorder.ts';
import type { PodWarning } from '../../../../source/domain/tabs/pods.ts';
import { parseAppOwner, parseAppPod } from '../../../../source/kubernetes/apps/app-objects.ts';
import { withFreshReadings } from '../../../../source/state/doctor/round-result.ts';
import { selectDiagnosis } from '../../../../source/state/doctor/select-diagnosis.ts';
import { selectClusterVerdict, selectProblems } from '../../../../source/state/problems.ts';
import { commandsOf } from '../../../helpers/advice.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { doctorInput } from '../../../helpers/doctor.ts';
import { ok, readAt } from '../../../helpers/nodes.ts';

interface RecordedObject {
  readonly kind: string;
  readonly type?: string;
  readonly reason: string;
  readonly message: string;
  readonly firstTimestamp: string;
  readonly lastTimestamp: string;
  readonly involvedObject: { readonly kind: string; readonly namespace: string; readonly name: string };
}

/** Moves a recording to a minute before `readAt`. */
function load(name: string, ...replacements: (readonly [from: string | RegExp, to: string])[]): RecordedObject[] {
  const file = new URL(`../../../fixtures/workloads/${name}.json.gz`, import.meta.url);
  let text = gunzipSync(readFileSync(file)).toString();
  const shiftMs = readAt - 60_000 - JSON.parse(text).at * 1000;
  text = text.replace(/20\d\d-[\d-]{5}T[\d:]{8}Z/g, (time) => new Date(Date.parse(time) + shiftMs).toISOString());
  for (const [from, to] of replacements) text = text.replaceAll(from, to);
  return JSON.parse(text).items;
}

const toWarning = ({ involvedObject, reason, message, firstTimestamp, lastTimestamp }: RecordedObject): PodWarning => ({
  namespace: involvedObject.namespace,
  object: `${involvedObject.kind}/${involvedObject.name}`,
  reason,
  message,
  at: Date.parse(firstTimestamp),
  lastAt: Date.parse(lastTimestamp),
});

function examine(objects: readonly RecordedObject[]) {
  const recorder = new AppRecorder();
  for (const object of objects) {
    const owner = object.kind === 'Deployment' && parseAppOwner(object.kind, object);
    if (owner) recorder.setOwner(owner.id, owner);
    const pod = object.kind === 'Pod' && parseAppPod(object);
    if (pod) recorder.putPod(pod, readAt);
  }
  const events = objects.filter(({ type }) => type === 'Warning').map(toWarning);
  recorder.settle(readAt - 60_000);
  recorder.setEvents(events);
  const { cluster, viewState } = doctorInput({
    cluster: { ...clusterOf(homelabNodes), apps: ok(recorder.settle(readAt)) },
    warnings: ok([...events, ...recorder.listPods().flatMap(({ warnings }) => warnings)]),
  });
  const live = withFreshReadings(cluster, viewState);
  const { groups, notices } = selectDiagnosis(cluster, viewState);
  const findings = [...groups, ...notices].map(({ cause }) => cause);
  const remedies = selectProblems(live).map(({ remedy }) => remedy?.next);
  expect(remedies.toSorted(), 'the live view agrees with the doctor').toEqual(findings.map(({ next }) => next).sort());
  return { findings, health: selectClusterVerdict(live).health, recorder };
}

const listKeys = (objects: readonly RecordedObject[]) => examine(objects).findings.map(({ key }) => key);

describe('an image that cannot be pulled', () => {
  it('leaves the other applications of its namespace their own causes', () => {
    const { findings, health } = examine(load('image-and-secret'));
    expect(findings).toMatchObject([
      { key: 'application:Deployment apps/paperless', appCause: 'a Secret is missing' },
      { key: 'application:Deployment apps/sonarr', appCause: 'its image cannot be pulled' },
    ]);
    expect(health).toBe('healthy');
  });

  it('is one finding for the applications that cannot reach the same registry, and only for those', () => {
    const { findings } = examine([...load('image-and-secret'), ...load('image-and-secret', ['sonarr', 'radarr'])]);
    expect(findings).toMatchObject([
      { key: 'image-pull:apps', apps: ['Deployment apps/radarr', 'Deployment apps/sonarr'] },
      { appCause: 'a Secret is missing' },
    ]);
  });

  it('stays apart from one in another registry', () => {
    const other = load('image-and-secret', ['sonarr', 'radarr'], ['images.test', 'other.test']);
    expect(listKeys([...load('image-and-secret'), ...other])).not.toContain('image-pull:apps');
  });

  it('is each application’s own fault if the tags do not exist', () => {
    const missing = [/failed to do request: .*?connection refused/g, 'sonarr:4.0.99: not found'] as const;
    const { findings } = examine([
      ...load('image-and-secret', missing),
      ...load('image-and-secret', missing, ['sonarr', 'radarr']),
    ]);
    expect(findings.slice(1).map(({ next }) => next)).toEqual([
      'Correct the image’s name or tag in Deployment radarr, or push that image.',
      'Correct the image’s name or tag in Deployment sonarr, or push that image.',
    ]);
  });

  it('is the cluster’s problem if other pods need that workload', () => {
    const objects = load('image-and-secret', ['sonarr', 'coredns'], ['"apps"', '"kube-system"']);
    expect(listKeys(objects)).toContain('image-pull:kube-system');
  });
});

describe('a mount that fails', () => {
  const next = /^Correct the path or type of the hostPath in Deployment jellyfin/;

  it('is the application’s fault if its hostPath is wrong, even in two of them', () => {
    const { findings, health } = examine([...load('host-path'), ...load('host-path', ['jellyfin', 'plex'])]);
    expect(findings.map(({ name }) => name)).toEqual(['application', 'application']);
    expect(findings[0]?.next).toMatch(next);
    expect(health).toBe('healthy');
  });

  it('is one finding if two applications lack the same storage driver', () => {
    const error = [/hostPath type check.*?directory/g, 'nfs not found in the list of registered CSI drivers'] as const;
    const objects = [...load('host-path', error), ...load('host-path', error, ['jellyfin', 'plex'])];
    expect(listKeys(objects)).toEqual(['pods:stuck starting:FailedMount']);
  });

  it('keeps its event after Kubernetes has dropped it', () => {
    const { recorder } = examine(load('host-path'));
    recorder.setEvents([]);
    expect(recorder.settle(readAt).get('Deployment apps/jellyfin')?.events).toMatchObject([{ reason: 'FailedMount' }]);
  });

  it('leaves a rollout its grace if Kubernetes states no error', () => {
    expect(listKeys(load('host-path').filter(({ kind }) => kind !== 'Event'))).toEqual([]);
  });
});

describe('a refusal by Pod Security', () => {
  const withoutPod = (objects: readonly RecordedObject[]) => objects.filter(({ kind }) => kind !== 'Pod');
  const refused = (name: string) =>
    withoutPod(load('pod-security', ['exporter', name], ['"readyReplicas": 1', '"readyReplicas": 0']));

  it('is over once the pod runs', () => {
    expect(listKeys(load('pod-security'))).toEqual([]);
  });

  it('has a command that also works if the namespace already has the label', () => {
    const [finding] = examine(refused('exporter')).findings;
    expect(finding?.appCause).toBe('Pod Security refuses its pods');
    expect(commandsOf(finding)).toMatch(/^kubectl label namespace locked pod-security.*=privileged --overwrite/);
  });

  it('is a finding about the namespace if it hits two workloads', () => {
    expect(listKeys([...refused('exporter'), ...refused('agent')])).toEqual(['pod-security:locked']);
  });
});

import { hourMs, minuteMs } from '../duration.ts';
import { lastValue } from '../loaded.ts';
import { unescaped } from '../logs/format-fields.ts';
import { isContainer, type Service } from '../node.ts';
import { bootedAt, freshBoot } from '../on-the-way.ts';
import { cleanError, findCurrentStreak, listTalosMessages, quoteTalos, type TalosMessage } from './complaint-log.ts';
import { controllerFindings, soundsBad } from './complaints-controllers.ts';
import { buildNodeCheck, type DoctorCheck, type DoctorFinding, type NodeFinding } from './finding.ts';
import { kernelErrorsBefore } from './kernel.ts';
import type { DiagnosedNode } from './patient.ts';
import { kindOfMessage } from './recurring.ts';

type Messages = readonly TalosMessage[];

const getLogLinkFields = ({ node }: DiagnosedNode) =>
  ({ opens: { log: isContainer(node) ? 'machined' : 'kernel' }, evidenceLogs: [] }) as const;

const getServices = ({ node }: DiagnosedNode): readonly Service[] => lastValue(node.facts.services) ?? [];

const messageToEvidence = (message: TalosMessage | undefined) =>
  message ? [{ label: 'Talos log', text: quoteTalos(message) }] : [];

const failedTask = /^task (\w+) \(\d+\/\d+\): failed: (.*)/;
/** Talos waits before it reboots, so that the config can be fixed. */
const pausedTask = /(\w+) failed, rebooting in \d+ minutes.*?error:(.*)/;
const failedInstaller = /^(installation|upgrade) failed: exit_code=[1-9]/;
const failedSequence = /^fatal sequencer error in "(\w+)" sequence: (.*)/;
const installerStarts = /^starting (?:upgrade|installation)|running Talos installer/;
const newSequence = /^\w+ sequence: \d+ phase|^starting (?:upgrade|installation)/;

/** Reports a failure of Talos' latest sequence: a boot, an installation, an upgrade or a reset. */
function taskFindings(messages: Messages, diagnosed: DiagnosedNode): readonly NodeFinding[] {
  const own = messages.slice(messages.findLastIndex(({ text }) => newSequence.test(text)) + 1);
  const matchFailure = ({ text }: TalosMessage) =>
    failedTask.exec(text) ?? pausedTask.exec(text) ?? failedInstaller.exec(text) ?? failedSequence.exec(text);
  // One failure cancels the other tasks, and so does a reboot.
  const failure = own.find((one) => matchFailure(one) && !one.text.endsWith('context canceled'));
  const [, task, error] = (failure && matchFailure(failure)) ?? [];
  const isRunning = lastValue(diagnosed.node.facts.machineStatus)?.stage === 'running';
  if (!failure || task === undefined || (isRunning && diagnosed.now - failure.at > hourMs)) return [];
  const isInstaller = /^(?:install|upgrade)/.test(task);
  const output = own.findLast(
    ({ at, text }) => isInstaller && at <= failure.at && failure.at - at < minuteMs && /\bError: /.test(text),
  );
  const reason = cleanError(output ? unescaped(output.text.replace(/^.*?Error: |"\}$/g, '')) : (error ?? failure.text));
  const what = task === 'upgrade' ? 'upgrade' : 'installation';
  return [
    {
      name: 'task',
      key: `task:${task}`,
      gravity: isRunning ? 'warning' : 'bad',
      text: `${isInstaller ? `the Talos ${what}` : `the Talos task ${task}`} failed: ${reason}`,
      next: isInstaller
        ? 'Fix what the error names, then try again. The log of machined has the output of the installer.'
        : 'Fix what the error names, usually in the machine config. A reboot alone is likely to fail the same way.',
      hasFailed: true,
      ...(isRunning && { isAlone: true }),
      ...getLogLinkFields(diagnosed),
      // Since Talos 1.13, the kernel log only has the installer's exit code.
      ...(isInstaller && !output && { evidenceLogs: [{ kind: 'service', name: 'machined', about: 'Error: ' }] }),
      since: failure.at,
      evidence: kernelErrorsBefore(failure.at, diagnosed),
    },
  ];
}

/** `talosctl bootstrap` succeeds before the machine has opened the snapshot. */
function restoreFindings(diagnosed: DiagnosedNode): readonly NodeFinding[] {
  const etcd = getServices(diagnosed).find(({ id, state }) => id === 'etcd' && state === 'Failed');
  const error = /error recovering from the snapshot: (.*)/s.exec(etcd?.message ?? '')?.[1];
  if (!etcd || error === undefined) return [];
  return [
    {
      name: 'task',
      key: 'task:restore',
      gravity: 'bad',
      text: `the etcd restore failed: ${cleanError(error).replace(/:$/, '')}`,
      next: 'Keep the snapshot. Fix what the error names, then restore it again. Do not bootstrap without it: that creates an empty cluster.',
      hasFailed: true,
      opens: { tab: 'services' },
      evidenceLogs: [],
      since: etcd.changedAt,
    },
  ];
}

const imageIn = ({ text }: TalosMessage): string | undefined =>
  (/failed to pull image "([^"]+)"/.exec(text) ?? /^level=.* image=(\S+)/.exec(text))?.[1];

/** A custom kubelet image can have any name, so it is recognised by ruling out etcd and the installer. */
const isImageOfService = (id: string, image: string | undefined): boolean =>
  image !== undefined && (id === 'kubelet' ? !/etcd|installer/.test(image) : image.includes(id));

const pullAdvice =
  'Check that the tag exists, and that the machine reaches the registry: gateway, name servers, mirror, credentials.';

/** Talos retries a pull for 20 minutes while the service shows `Preparing`. It logs each distinct error once. */
function pullFindings(messages: Messages, diagnosed: DiagnosedNode): readonly NodeFinding[] {
  const { node, now } = diagnosed;
  const preparing = getServices(diagnosed).filter(({ state }) => state === 'Preparing');
  return preparing.flatMap(({ id, changedAt }): readonly NodeFinding[] => {
    const since = messages.filter(({ at }) => at > (changedAt ?? now) - minuteMs);
    // etcd only tries to join once it has its image.
    const pulled = id === 'etcd' ? since.findLastIndex(({ text }) => text.includes('waiting to join')) : -1;
    const failures = since.slice(pulled + 1).filter((one) => isImageOfService(id, imageIn(one)));
    const retried = failures.findLast(({ text }) => !text.startsWith('level='));
    const last = retried ?? failures.at(-1);
    // A slow download may follow an early failure, e.g. if a mirror lacks the image or the network is late.
    const downloadMs = now - (bootedAt(node) ?? 0) < freshBoot ? 3 * minuteMs : minuteMs;
    const isStuck = retried !== undefined && now - retried.at > downloadMs;
    if (!last || !(isStuck || (findCurrentStreak(failures, now)?.count ?? 0) >= 3)) return [];
    return [
      {
        name: 'image-pull',
        key: `image:${id}`,
        gravity: 'bad',
        text: `${id} cannot start: its image ${cleanError(imageIn(last) ?? '')} cannot be pulled`,
        next: pullAdvice,
        ...getLogLinkFields(diagnosed),
        since: changedAt,
        evidence: [{ label: 'Talos log', text: cleanError(last.text.replace(/^level=\w+ msg=/, '')) }],
      },
    ];
  });
}

/** Once the installer starts, its pull has succeeded. A successful upgrade reboots, which clears the log. */
function installerFindings(messages: Messages, diagnosed: DiagnosedNode): readonly NodeFinding[] {
  const started = messages.findLastIndex(({ text }) => installerStarts.test(text));
  const failures = messages.slice(started + 1).filter((one) => /installer/.test(imageIn(one) ?? ''));
  // A mirror that lacks the image does not count as a failure.
  const last = failures.findLast(({ text }) => !text.startsWith('level='));
  const stage = lastValue(diagnosed.node.facts.machineStatus)?.stage;
  // A slow download may follow an early failure if the network comes up late.
  const isHeld = stage === 'installing' && diagnosed.now - (failures[0]?.at ?? 0) > 3 * minuteMs;
  if (!last || !(isHeld || (stage === 'running' && diagnosed.now - last.at <= 20 * minuteMs))) return [];
  return [
    {
      name: 'image-pull',
      key: 'image:installer',
      ...(isHeld
        ? { gravity: 'bad', text: 'cannot install Talos: the installer image cannot be pulled' }
        : {
            gravity: 'warning',
            text: 'the installer image of an upgrade could not be pulled',
            isAlone: true,
          }),
      next: pullAdvice,
      ...getLogLinkFields(diagnosed),
      since: last.at,
      evidence: messageToEvidence(last),
    },
  ];
}

const unanswered = {
  name: 'dns',
  text: 'its DNS requests keep failing',
  next: 'Check that it can reach its name servers: its gateway, the firewall, and whether another machine has its address.',
} as const;

/** Reports any other error that Talos keeps logging. Services and pulls have their own findings. */
function retryFindings(messages: Messages, diagnosed: DiagnosedNode): readonly NodeFinding[] {
  const errors = messages.filter(
    (one) =>
      soundsBad.test(`${one.text} ${one.error}`) && !one.text.startsWith('service[') && imageIn(one) === undefined,
  );
  const kinds = Map.groupBy(errors, ({ text }) => kindOfMessage(text));
  return [...kinds].flatMap(([kind, all]): readonly NodeFinding[] => {
    const streak = findCurrentStreak(all, diagnosed.now);
    if (!streak || streak.count < 5 || streak.lastsMs < 5 * minuteMs) return [];
    return [
      {
        name: 'controller',
        key: `retry:${kind}`,
        gravity: 'notice',
        text: `Talos keeps logging an error: ${cleanError(streak.last.text)}`,
        evidence: streak.last.error === '' ? [] : messageToEvidence(streak.last),
        next: 'No fix is known for this error. The lines around it in the log may say more.',
        isAlone: true,
        ...getLogLinkFields(diagnosed),
        since: streak.since,
        ...(streak.last.text === 'error serving dns request' && unanswered),
      },
    ];
  });
}

export function checkTalosLog(diagnosed: DiagnosedNode): DoctorCheck {
  const { node, getDetail } = diagnosed;
  const all = listTalosMessages(diagnosed);
  const ofMachined = all.filter(({ controller }) => controller === null);
  const check = buildNodeCheck(node, {
    name: 'Talos log',
    command: isContainer(node) ? 'logs controller-runtime' : 'dmesg',
    loaded: isContainer(node) ? getDetail('serviceLog', 'controller-runtime') : getDetail('kernelLog'),
    findings: () => [],
    fine: () => 'no persistent errors',
  });
  // These findings can come from any of the logs, even if the main one could not be read.
  const findings = [
    ...restoreFindings(diagnosed),
    ...taskFindings(ofMachined, diagnosed),
    ...pullFindings(ofMachined, diagnosed),
    ...installerFindings(ofMachined, diagnosed),
    ...controllerFindings(all, diagnosed),
    ...retryFindings(ofMachined, diagnosed),
  ];
  return { ...check, findings: findings.map((one) => ({ ...one, node: node.address })) };
}

/** Returns a predicate for the Talos messages that explain another check's finding, or null. */
function getEvidenceMatcher({ name, key, since }: DoctorFinding, now: number) {
  if (name === 'clock') {
    return ({ at, controller, error }: TalosMessage) =>
      controller === 'time.SyncController' && error !== '' && now - at < hourMs;
  }
  if (name === 'volume') {
    return ({ at, controller, text }: TalosMessage) =>
      controller?.startsWith('block.') === true && text === 'controller failed' && now - at < 3 * minuteMs;
  }
  if (name === 'etcd-join') {
    return (one: TalosMessage) =>
      one.at >= (since ?? now - hourMs) - minuteMs &&
      /^(?:retrying error|failed promoting member)/.test(one.text) &&
      imageIn(one) === undefined;
  }
  if (key !== 'stage' || name !== 'stage') return null;
  return ({ at, text }: TalosMessage) => text.startsWith('task ') && now - at < 2 * minuteMs;
}

/** Adds Talos log lines to findings about a clock, a volume, an etcd join or a stalled boot. */
export function withTalosLogEvidence(check: DoctorCheck, diagnosed: DiagnosedNode): DoctorCheck {
  const findings = check.findings.map((finding) => {
    const explains = getEvidenceMatcher(finding, diagnosed.now);
    const quotes = explains ? messageToEvidence(listTalosMessages(diagnosed).findLast(explains)) : [];
    return quotes.length === 0 ? finding : { ...finding, evidence: [...quotes, ...(finding.evidence ?? [])] };
  });
  return { ...check, findings };
}

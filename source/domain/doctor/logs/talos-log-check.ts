import { hourMs, minuteMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { getEtcdActivity } from '../../cluster/etcd/activity.ts';
import { isContainerNode } from '../../cluster/nodes/node.ts';
import { identify } from '../../cluster/status/finding-subject.ts';
import { decodeEscapes } from '../../logs/format-fields.ts';
import { getMessageSignature } from '../../logs/pattern-key.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import type { NodeCheckDeclaration, ReadFilter } from '../declaration.ts';
import { buildNodeCheck } from '../declaration.ts';
import { type DiagnosedNode, hasJustBooted } from '../diagnosed-node.ts';
import {
  completeFindings,
  type DoctorCheck,
  type DoctorFinding,
  type Findings,
  forEachNodeFinding,
} from '../finding.ts';
import { findJobCause, registryCauses } from '../jobs/job-causes.ts';
import { quoteKernelErrorsBefore } from '../kernel/kernel.ts';
import { memoizeByLog } from '../kernel/kernel-log.ts';
import { imagePullRemedy } from '../machine/services.ts';
import { shouldReadKernelLog } from '../node-filters.ts';
import { admitNoCure } from '../remedies/error-cures.ts';
import { errorKeywordPattern, findControllerProblems } from './controller-errors.ts';
import { findEndlessChanges } from './endless-changes.ts';
import { findDeafHostDns } from './host-dns.ts';
import {
  cleanTalosError,
  findCurrentStreak,
  formatTalosMessage,
  getTalosLogTime,
  listTalosMessages,
  type TalosMessage,
} from './talos-log.ts';

type TalosMessages = readonly TalosMessage[];

const getLogLinkFields = ({ node }: DiagnosedNode) =>
  ({ opens: { log: isContainerNode(node) ? 'machined' : 'kernel' }, evidenceLogs: [] }) as const;

const messageToEvidence = (message: TalosMessage | undefined) =>
  message ? [{ label: 'Talos log', text: formatTalosMessage(message) }] : [];

const failedTaskPattern = /^task (\w+) \(\d+\/\d+\): failed: (.*)/;
/** Matches a failure after which Talos delays the reboot, so that the config can be fixed. */
const pausedTaskPattern = /(\w+) failed, rebooting in \d+ minutes.*?error:(.*)/;
const failedInstallerPattern = /^(installation|upgrade) failed: exit_code=[1-9]/;
const failedSequencePattern = /^fatal sequencer error in "(\w+)" sequence: (.*)/;
const installerStartPattern = /^starting (?:upgrade|installation)|running Talos installer/;
const sequenceStartPattern = /^\w+ sequence: \d+ phase|^starting (?:upgrade|installation)/;

const matchFailure = ({ text }: TalosMessage) =>
  failedTaskPattern.exec(text) ??
  pausedTaskPattern.exec(text) ??
  failedInstallerPattern.exec(text) ??
  failedSequencePattern.exec(text);

const parseLatestSequence = memoizeByLog((messages: TalosMessages) => {
  const sequence = messages.slice(messages.findLastIndex(({ text }) => sequenceStartPattern.test(text)) + 1);
  // Cancelled tasks are skipped, because they only result from another task's failure or from a reboot.
  const failure = sequence.find((message) => matchFailure(message) && !message.text.endsWith('context canceled'));
  return { sequence, failure };
});

/** Reports a failure of Talos' latest sequence: a boot, an installation, an upgrade or a reset. */
function findFailedTasks(messages: TalosMessages, diagnosed: DiagnosedNode): Findings {
  const { sequence, failure } = parseLatestSequence(messages);
  const [, task, error] = (failure && matchFailure(failure)) ?? [];
  const isRunning = getLastValue(diagnosed.node.facts.machineStatus)?.stage === 'running';
  if (!failure || task === undefined || (isRunning && diagnosed.now - failure.at > hourMs)) return [];
  const isInstaller = /^(?:install|upgrade)/.test(task);
  const output = sequence.findLast(
    ({ at, text }) => isInstaller && at <= failure.at && failure.at - at < minuteMs && /\bError: /.test(text),
  );
  const reason = cleanTalosError(
    output ? decodeEscapes(output.text.replace(/^.*?Error: |"\}$/g, '')) : (error ?? failure.text),
  );
  const operation = task === 'upgrade' ? 'upgrade' : 'installation';
  return {
    name: 'task',
    key: `task:${task}`,
    severity: isRunning ? 'warning' : 'bad',
    text: withDetails(`${isInstaller ? `the Talos ${operation}` : `the Talos task ${task}`} failed`, reason),
    ...admitNoCure(
      isInstaller
        ? `Check the installer image and the disk in ${nameSetting('install')} before you try again.`
        : 'A reboot alone is likely to fail the same way.',
    ),
    hasFailed: true,
    ...(isRunning && { isAlone: true }),
    ...getLogLinkFields(diagnosed),
    // Since Talos 1.13, the kernel log only has the installer's exit code.
    ...(isInstaller && !output && { evidenceLogs: [{ kind: 'service', name: 'machined', about: 'Error: ' }] }),
    since: failure.at,
    evidence: quoteKernelErrorsBefore(failure.at, diagnosed),
  };
}

/** Finds a failed etcd restore. `talosctl bootstrap` misses it, as it returns before the snapshot is opened. */
function findFailedRestore(diagnosed: DiagnosedNode): Findings {
  const { restoreError: error, since } = getEtcdActivity(diagnosed.node);
  if (error === undefined) return [];
  return {
    name: 'task',
    key: 'task:restore',
    severity: 'bad',
    text: withDetails('the etcd restore failed', cleanTalosError(error).replace(/:$/, '')),
    ...admitNoCure(
      'Keep the snapshot, and restore it again or try another. Do not bootstrap without one: that creates an empty cluster.',
    ),
    hasFailed: true,
    opens: { tab: 'services' },
    evidenceLogs: [],
    since,
  };
}

const parsePulledImage = ({ text }: TalosMessage): string | undefined =>
  (/failed to pull image "([^"]+)"/.exec(text) ?? /^level=.* image=(\S+)/.exec(text))?.[1];

const getPullRemedy = ({ text }: TalosMessage): string => findJobCause(registryCauses, text)?.next ?? imagePullRemedy;

/** A custom kubelet image can have any name, so it is recognised by ruling out etcd and the installer. */
const isImageOfService = (id: string, image: string | undefined): boolean =>
  image !== undefined && (id === 'kubelet' ? !/etcd|installer/.test(image) : image.includes(id));

/** Talos retries a pull for 20 minutes while the service shows `Preparing`. It logs each distinct error once. */
function findServicePullFailures(messages: TalosMessages, diagnosed: DiagnosedNode): Findings {
  const { now } = diagnosed;
  const preparing = getLastList(diagnosed.node.facts.services).filter(({ state }) => state === 'Preparing');
  return preparing.map(({ id, changedAt }): Findings => {
    const since = messages.filter(({ at }) => at > (changedAt ?? now) - minuteMs);
    // etcd only tries to join once it has its image.
    const pulled = id === 'etcd' ? since.findLastIndex(({ text }) => text.includes('waiting to join')) : -1;
    const failures = since.slice(pulled + 1).filter((message) => isImageOfService(id, parsePulledImage(message)));
    const retried = failures.findLast(({ text }) => !text.startsWith('level='));
    const last = retried ?? failures.at(-1);
    // A slow download may follow an early failure, e.g. if a mirror lacks the image or the network is late.
    const downloadMs = hasJustBooted(diagnosed) ? 3 * minuteMs : minuteMs;
    const isStuck = retried !== undefined && now - retried.at > downloadMs;
    if (!last || !(isStuck || findCurrentStreak(failures, now, 3))) return [];
    return {
      name: 'image-pull',
      ...identify('image', id),
      severity: 'bad',
      text: withDetails(
        `${id} cannot start`,
        `its image ${cleanTalosError(parsePulledImage(last) ?? '')} cannot be pulled`,
      ),
      next: getPullRemedy(last),
      ...getLogLinkFields(diagnosed),
      since: changedAt,
      evidence: [{ label: 'Talos log', text: cleanTalosError(last.text.replace(/^level=\w+ msg=/, '')) }],
    };
  });
}

/** Once the installer starts, its pull has succeeded. A successful upgrade reboots, which clears the log. */
const listInstallerPulls = memoizeByLog((messages: TalosMessages) => {
  const started = messages.findLastIndex(({ text }) => installerStartPattern.test(text));
  return messages.slice(started + 1).filter((message) => /installer/.test(parsePulledImage(message) ?? ''));
});

function findInstallerPullFailure(messages: TalosMessages, diagnosed: DiagnosedNode): Findings {
  const failures = listInstallerPulls(messages);
  // A mirror that lacks the image does not count as a failure, nor does a pull whose caller has left.
  const last = failures.findLast(
    ({ text, error }) => !text.startsWith('level=') && !`${text} ${error}`.includes('context canceled'),
  );
  const stage = getLastValue(diagnosed.node.facts.machineStatus)?.stage;
  // A slow download may follow an early failure if the network comes up late.
  const isBlocked = stage === 'installing' && diagnosed.now - (failures[0]?.at ?? 0) > 3 * minuteMs;
  if (!last || !(isBlocked || (stage === 'running' && diagnosed.now - last.at <= 20 * minuteMs))) return [];
  return {
    name: 'image-pull',
    ...identify('image', 'installer'),
    ...(isBlocked
      ? { severity: 'bad', text: withDetails('cannot install Talos', 'the installer image cannot be pulled') }
      : { text: 'the installer image of an upgrade could not be pulled', isAlone: true }),
    next: getPullRemedy(last),
    ...getLogLinkFields(diagnosed),
    since: last.at,
    evidence: messageToEvidence(last),
  };
}

const dnsFailureFields = {
  name: 'dns',
  text: 'its DNS requests keep failing',
  next: 'Check that the node can reach its name servers: its gateway, the firewall, and whether another machine has its address.',
} as const;

/** Services and pulls are left out, because they have their own findings. */
const groupOtherErrors = memoizeByLog((messages: TalosMessages) => {
  const errors = messages.filter(
    (message) =>
      errorKeywordPattern.test(`${message.text} ${message.error}`) &&
      !message.text.startsWith('service[') &&
      parsePulledImage(message) === undefined,
  );
  return Map.groupBy(errors, ({ text }) => getMessageSignature(text));
});

/** Reports any other error that Talos keeps logging. */
function findRepeatedErrors(messages: TalosMessages, diagnosed: DiagnosedNode): Findings {
  return [...groupOtherErrors(messages)].map(([kind, all]): Findings => {
    const streak = findCurrentStreak(all, diagnosed.now, 5, 5 * minuteMs);
    if (!streak) return [];
    return {
      name: 'controller',
      key: `retry:${kind}`,
      severity: 'notice',
      text: withDetails('Talos keeps logging an error', cleanTalosError(streak.last.text)),
      evidence: streak.last.error === '' ? [] : messageToEvidence(streak.last),
      isAlone: true,
      ...getLogLinkFields(diagnosed),
      since: streak.since,
      ...(streak.last.text === 'error serving dns request'
        ? dnsFailureFields
        : admitNoCure('The log lines around the error may say more.')),
    };
  });
}

const listMachinedMessages = memoizeByLog((all: TalosMessages) => all.filter(({ controller }) => controller === null));

export function checkTalosLog(current: DiagnosedNode): DoctorCheck {
  const diagnosed = { ...current, now: getTalosLogTime(current) };
  const { node, getReading } = diagnosed;
  const all = listTalosMessages(diagnosed);
  const machinedMessages = listMachinedMessages(all);
  const check = buildNodeCheck(node, {
    name: 'Talos log',
    ...(isContainerNode(node)
      ? { command: 'logs controller-runtime', source: { reading: 'serviceLog', argument: 'controller-runtime' } }
      : { command: 'dmesg', source: { reading: 'kernelLog' }, area: 'kernel log' }),
    loaded: isContainerNode(node) ? getReading('serviceLog', 'controller-runtime') : getReading('kernelLog'),
    findings: () => [],
    summary: () => 'no persistent errors',
  });
  // These findings can come from any of the logs, even if the main one could not be read.
  const findings = [
    findFailedRestore(diagnosed),
    [findFailedTasks, findServicePullFailures, findInstallerPullFailure].map((find) =>
      find(machinedMessages, diagnosed),
    ),
    findControllerProblems(all, diagnosed),
    findRepeatedErrors(machinedMessages, diagnosed),
    findEndlessChanges(all, diagnosed),
    findDeafHostDns(all, current),
  ];
  return { ...check, findings: completeFindings(findings, node.address) };
}

/** A container has no kernel log of its own, so only machined's log shows why its boot hangs. */
const shouldReadBootLog: ReadFilter = (node, { getReading }) =>
  isContainerNode(node) &&
  (getLastValue(node.facts.machineStatus)?.stage === 'booting' ||
    getReading('serviceLog', 'machined').status !== 'loading');

const controllerLog = { reading: 'serviceLog', argument: 'controller-runtime' } as const;

export const talosLogCheck: NodeCheckDeclaration = {
  reads: [
    { ...controllerLog, from: (node, context) => isContainerNode(node) && shouldReadKernelLog(node, context) },
    { reading: 'serviceLog', argument: 'machined', from: shouldReadBootLog },
    // Unlike the kernel log, this log has severity levels and each controller's first errors.
    {
      ...controllerLog,
      when: 'on a problem',
      from: (node, context) => !isContainerNode(node) && shouldReadKernelLog(node, context),
    },
  ],
  run: checkTalosLog,
};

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
    return (message: TalosMessage) =>
      message.at >= (since ?? now - hourMs) - minuteMs &&
      /^(?:retrying error|failed promoting member)/.test(message.text) &&
      parsePulledImage(message) === undefined;
  }
  if (key !== 'stage' || name !== 'stage') return null;
  return ({ at, text }: TalosMessage) => text.startsWith('task ') && now - at < 2 * minuteMs;
}

/** Adds Talos log lines to findings about a clock, a volume, an etcd join or a stalled boot. */
export const withTalosLogEvidence = forEachNodeFinding((finding, diagnosed) => {
  const explains = getEvidenceMatcher(finding, getTalosLogTime(diagnosed));
  const quotes = explains ? messageToEvidence(listTalosMessages(diagnosed).findLast(explains)) : [];
  return quotes.length === 0 ? finding : { ...finding, evidence: [...quotes, ...(finding.evidence ?? [])] };
});

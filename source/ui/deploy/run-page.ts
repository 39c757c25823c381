import { hasDisk } from '../../domain/deploy/machine.ts';
import { type DeployedMachine, type DeployStep, situationWords } from '../../domain/deploy/next-step.ts';
import { keyLabel, userKey } from '../../domain/own-keys.ts';
import { type DeployState, deployedMachines } from '../../state/deploy/deploy-state.ts';
import type { MemberLook } from '../../state/deploy/members.ts';
import type { DeployedRecord, DeployRecord } from '../../state/deploy/record.ts';
import { quoteForShell } from '../../text/shell-quote.ts';
import { toWidth } from '../../text/width.ts';
import { fieldByKind, pageView } from '../pages/commands.ts';
import { confirmField } from '../pages/confirm-field.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import type { Screen } from '../screen.ts';
import { exactCommandLines } from '../text/commands.ts';
import { blank, hanging, type Line, lineOf, piece, type Tone } from '../text/lines.ts';
import { resultLines } from '../text/summary.ts';
import { deployQuestion, machineAt, openQuestion } from './commands.ts';
import { deployOf, newsLines } from './deploy-view.ts';

/** The cluster of a deployment is not the open one, so its commands always name it. */
const commandFor = (
  { talosconfig, name }: DeployRecord,
  address: string,
  verb: string,
  ...flags: readonly string[]
): string =>
  quoteForShell([
    'talosctl',
    verb,
    '-n',
    address,
    '-e',
    address,
    ...flags,
    '--talosconfig',
    talosconfig,
    '--context',
    name,
  ]);

const wipe = ['STATE', 'EPHEMERAL'].flatMap((label) => ['--system-labels-to-wipe', label]);

/** What stays as it is when a deployment is given up, and how to use its machines again. */
function giveUpContent({ record }: DeployState, columns: number): PageContent {
  const configured = record?.machines.filter(({ configuredAt }) => configuredAt !== null) ?? [];
  const reset = configured.flatMap(({ address }) =>
    record
      ? exactCommandLines(
          commandFor(record, address, 'reset', '--graceful=false', '--reboot', ...wipe),
          columns,
        )
      : [],
  );
  return {
    head: [],
    rows: [],
    keys: [],
    title: 'abandon this deployment',
    details: [
      ...hanging(
        ' ',
        `The next \`talos-tui deploy\` starts a new one. Your files stay as they are: ${record?.folder ?? ''} and the talosconfig.`,
        columns,
      ),
      ...(record?.isAddition === false
        ? hanging(' ', 'To go back to another cluster: `talosctl config context NAME`.', columns)
        : []),
      blank,
      ...(configured.length === 0
        ? hanging(' ', 'No machine has a configuration yet, so nothing else has to be undone.', columns)
        : [
            ...hanging(
              ' ',
              'These machines keep their configuration. To deploy them again, reset them first:',
              columns,
            ),
            ...reset,
          ]),
    ],
  };
}

function standing(
  { situation, isReady, isLeftOut, etcd }: DeployedMachine,
  member: MemberLook | null,
): [string, Tone] {
  if (isLeftOut) return ['excluded', 'dim'];
  if (situation !== 'member') {
    return [
      situationWords[situation].short,
      ['waiting', 'installing'].includes(situation) ? 'plain' : 'warning',
    ];
  }
  if (etcd === 'learner') return ['in etcd; does not vote yet', 'plain'];
  if (isReady) return ['running', 'passed'];
  if (member?.waitsFor) return [member.waitsFor.reason, 'warning'];
  if (etcd === 'waiting') return ['installed; etcd has not started yet', 'plain'];
  return [member?.stage ?? 'starting', 'plain'];
}

const remedies: Readonly<Record<string, string>> = {
  time: 'Check that it reaches a time server (NTP, UDP port 123); its default is time.cloudflare.com.',
  network: 'Check its cable, its address and its name servers.',
};

const installingWords =
  'A machine downloads Talos, installs it and restarts in a few minutes. After 15 minutes, this page says what to check.';

/** What is awaited, and each machine that waits for something itself. */
function waitLines(
  { record, seen }: DeployState,
  { words, isEtcdStarting }: Extract<DeployStep, { kind: 'wait' }>,
  columns: number,
): readonly Line[] {
  const held = (record?.machines ?? []).flatMap(({ address, hostname, isLeftOut }) => {
    const waitsFor = isLeftOut ? null : seen[address]?.member?.waitsFor;
    return waitsFor ? `${hostname}: ${waitsFor.reason}. ${remedies[waitsFor.name] ?? ''}` : [];
  });
  const isInstalling =
    !isEtcdStarting &&
    (record?.machines ?? []).some(
      ({ address, isLeftOut }) => !isLeftOut && seen[address]?.situation === 'installing',
    );
  return [
    ...hanging(' ', `${words} …`, columns),
    ...(isInstalling ? hanging(' ', installingWords, columns, 'dim') : []),
    ...held.flatMap((text) => [blank, ...hanging(' ▲ ', text, columns, 'warning')]),
  ];
}

function stuckLines(
  { seen, machines }: DeployState,
  { address, hostname, diskMark }: DeployedRecord,
  columns: number,
): readonly Line[] {
  const situation = seen[address]?.situation;
  const text = (words: string): readonly Line[] => hanging(' ', words, columns);
  const isBack = situation === 'returned';
  const machine = machines[address];
  return [
    ...hanging(' ▲ ', `${hostname} needs attention.`, columns, 'warning'),
    ...text(situation ? situationWords[situation].long : ''),
    ...(isBack && machine && diskMark !== null && !hasDisk(machine, diskMark)
      ? hanging(' ▲ ', goneWords(hostname), columns, 'warning')
      : []),
    blank,
    ...text(
      isBack
        ? `Then select ${hostname} and press ${userKey('add', 'a')} to send the configuration again, or ${userKey('exclude', 'x')} to continue without it.`
        : `This continues as soon as ${hostname} responds. To continue without it, select it and press ${userKey('exclude', 'x')}.`,
    ),
  ];
}

const goneWords = (hostname: string): string =>
  `The machine no longer has the disk that was chosen for Talos. Check its cables, or set another disk in patches/nodes/${hostname}.yaml.`;

function configureLines(
  { fingerprints }: DeployState,
  { address, hostname, disk }: DeployedRecord,
  columns: number,
): readonly Line[] {
  const fingerprint = fingerprints[address];
  const text = (words: string): readonly Line[] => hanging(' ', words, columns);
  return [
    ...text(`${hostname} gets its configuration, installs Talos and restarts.`),
    ...hanging(' ▲ ', `Everything on this disk is erased: ${disk}`, columns, 'warning'),
    ...(fingerprint
      ? [
          blank,
          ...text(
            'The configuration has the secrets of the cluster. Compare the fingerprint on its console:',
          ),
          ...hanging('   ', fingerprint, columns, 'bold'),
        ]
      : []),
    blank,
    ...exactCommandLines(
      quoteForShell(['talosctl', 'apply-config', '--insecure', '-n', address, '-f', `${hostname}.yaml`]),
      columns,
    ),
  ];
}

function bootstrapLines(
  { silent, told }: Extract<DeployStep, { kind: 'bootstrap' }>,
  record: DeployRecord,
  { address, hostname }: DeployedRecord,
  columns: number,
): readonly Line[] {
  const second = (name: string): string =>
    `${name} was told to start etcd before. If it has done so, you get two clusters with the same secrets. Press Esc, then select ${name} and press ${userKey('add', 'a')} to include it again. Continue only if ${name} was reset or never starts again.`;
  const risk = `Not responding: ${silent.join(', ')}. If one of them already runs etcd for this cluster, you get two clusters with the same secrets. Continue only if you are sure that none was bootstrapped before.`;
  return [
    ...hanging(
      ' ',
      `${hostname} starts etcd, and with it the cluster. This is done once, on one control plane; the others join it.`,
      columns,
    ),
    ...told.flatMap((name) => [blank, ...hanging(' ▲ ', second(name), columns, 'warning')]),
    ...(silent.length === 0 ? [] : [blank, ...hanging(' ▲ ', risk, columns, 'warning')]),
    blank,
    ...exactCommandLines(commandFor(record, address, 'bootstrap'), columns),
  ];
}

function finishedLines({ record }: DeployState, columns: number): readonly Line[] {
  const isAddition = record?.isAddition === true;
  const headline = isAddition ? 'The new machines are part of the cluster.' : 'The cluster is running.';
  const then = isAddition ? '' : `; there, ${userKey('kubeconfig', 'K')} writes your kubeconfig`;
  const facts = record
    ? ([
        ['files', record.folder],
        ['talosconfig', `${record.talosconfig}, context ${record.name}`],
      ] as const)
    : [];
  const next = [{ key: keyLabel('enter'), does: `open the live view${then}` }];
  return resultLines({ isComplete: true, headline, left: [], facts, next }, columns);
}

function stepLines(state: DeployState, step: DeployStep, columns: number): readonly Line[] {
  if (step.kind === 'wait') return waitLines(state, step, columns);
  if (step.kind === 'finished') return finishedLines(state, columns);
  if (step.kind === 'empty') {
    const words = `No control plane is left for this cluster. Select a machine and press ${userKey('add', 'a')} to include it again.`;
    return hanging(' ', words, columns);
  }
  const machine = state.record?.machines.find(({ address }) => address === step.address);
  if (!state.record || !machine) return [];
  if (step.kind === 'stuck') return stuckLines(state, machine, columns);
  return step.kind === 'configure'
    ? configureLines(state, machine, columns)
    : bootstrapLines(step, state.record, machine, columns);
}

function content(screen: Screen, columns: number): PageContent {
  const { source } = deployOf(screen);
  const state = source.store.getState();
  const { field } = pageView(screen, 'deploy-run');
  if (field?.kind === 'give up') return giveUpContent(state, columns);
  const step = source.step();
  const { busy, seen } = state;
  const news = newsLines(state, columns);
  const machines = deployedMachines(state);
  return {
    head: [],
    rows: machines.map((machine) => {
      const one = seen[machine.address];
      const [words, tone] = one ? standing(machine, one.member) : ['connecting', 'reading' as const];
      const role = machine.role === 'controlplane' ? 'control plane' : 'worker';
      return [piece(toWidth(machine.hostname, 20)), piece(toWidth(role, 15), 'dim'), piece(words, tone)];
    }),
    keys: machines.map(({ address }) => address),
    initial: machineAt(screen)?.address ?? '',
    title: step.kind === 'finished' ? 'done' : 'next',
    details: [
      ...news,
      ...(news.length === 0 || busy !== null ? [] : [blank]),
      ...(busy === null ? stepLines(state, step, columns) : []),
      ...(field ? [blank, lineOf(' Press Esc for other keys, e.g. to exclude a machine.', 'dim')] : []),
    ],
  };
}

const purposes = { configure: 'install Talos on it', bootstrap: 'bootstrap etcd on it' } as const;

/** Changes the machine if its exact name was typed. */
const machineField = confirmField('deploy-run', {
  ask(screen, { ticket }) {
    const question = deployQuestion(screen);
    return question?.ticket === ticket ? { word: question.hostname, purpose: purposes[question.kind] } : null;
  },
  confirmed(screen) {
    const question = deployQuestion(screen);
    if (question) void deployOf(screen).source[question.kind](question.address);
  },
});

const giveUpField = confirmField('deploy-run', {
  ask: () => ({ word: 'give up', purpose: 'end the deployment' }),
  confirmed(screen) {
    const { source, end } = deployOf(screen);
    source.finish();
    end('quit');
  },
  // The question is still there.
  cancelled: openQuestion,
});

/** One machine after the other gets its configuration. */
export const runPage: PageDefinition = {
  content,
  field: fieldByKind({ 'give up': giveUpField }, machineField),
};

import { type DeployedMachine, deployStateTexts } from '../../domain/deploy/next-step.ts';
import { listDeployPhases } from '../../domain/deploy/phases.ts';
import { type DeployState, listDeployedMachines, type MemberObservation } from '../../state/deploy/deploy-state.ts';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import { fieldByKind, pageView } from '../pages/commands.ts';
import { confirmField } from '../pages/confirm-field.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { exactCommandLines } from '../text/commands.ts';
import { blank, hanging, span, type Tone, toLine } from '../text/lines.ts';
import { progressLines } from '../text/progress.ts';
import { deployQuestion, machineAt, openQuestion } from './commands.ts';
import { getDeploySession, newsLines } from './deploy-view.ts';
import { deployCommand, deployStepLines } from './step-lines.ts';

const wipe = ['STATE', 'EPHEMERAL'].flatMap((label) => ['--system-labels-to-wipe', label]);

/** Explains what remains after a deployment is given up, and how to reuse its machines. */
function giveUpContent({ record }: DeployState, columns: number): PageContent {
  const configured = record?.machines.filter(({ configuredAt }) => configuredAt !== null) ?? [];
  const reset = configured.flatMap(({ address }) =>
    record
      ? exactCommandLines(deployCommand(record, address, 'reset', '--graceful=false', '--reboot', ...wipe), columns)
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

function getMachineStatus(
  { situation, isReady, isLeftOut, etcd }: DeployedMachine,
  member: MemberObservation | null,
): [string, Tone] {
  if (isLeftOut) return ['excluded', 'dim'];
  if (situation !== 'member') {
    return [deployStateTexts[situation].short, ['waiting', 'installing'].includes(situation) ? 'plain' : 'warning'];
  }
  if (member?.response !== 'answers') return ['installed; not responding', 'plain'];
  if (etcd === 'learner') return ['in etcd; does not vote yet', 'plain'];
  if (isReady) return ['running', 'passed'];
  if (member?.waitsFor) return [member.waitsFor.reason, 'warning'];
  if (etcd === 'waiting') return ['installed; etcd has not started yet', 'plain'];
  // Talos reports the stage "running" even while its kubelet keeps crashing.
  if (member?.stage === 'running') return ['started, but not ready', 'plain'];
  return [member?.stage ?? 'starting', 'plain'];
}

const phaseNames = {
  install: 'install Talos',
  bootstrap: 'bootstrap etcd',
  join: 'start Kubernetes',
} as const;

const getDeployPhases = (screen: Screen) => {
  const { source } = getDeploySession(screen);
  const state = source.store.getState();
  return listDeployPhases(listDeployedMachines(state), source.step(), state.record?.isAddition === true);
};

/** These lines hold the steps, the phases, a blank line and the title of the details. */
const frameLines = 4;

function content(screen: Screen, columns: number): PageContent {
  const { source } = getDeploySession(screen);
  const state = source.store.getState();
  const { field } = pageView(screen, 'deploy-run');
  if (field?.kind === 'give up') return giveUpContent(state, columns);
  const step = source.step();
  const { busy, seen } = state;
  const news = newsLines(state, columns);
  const details = [
    ...news,
    ...(news.length === 0 || busy !== null ? [] : [blank]),
    ...(busy === null ? deployStepLines(state, step, columns) : []),
    ...(field ? [blank, toLine(' To exclude a machine, press Esc first.', 'dim')] : []),
  ];
  const all = listDeployedMachines(state);
  // The user must see the command before confirming it, so the other machines are hidden if space is short.
  const isTight = field !== null && all.length + details.length + frameLines > screen.layout().page;
  const machines = isTight && 'address' in step ? all.filter(({ address }) => address === step.address) : all;
  const phases = getDeployPhases(screen).map((one) => ({
    ...one,
    name: phaseNames[one.phase],
    startedAt: null,
    endedAt: null,
    usualMs: null,
  }));
  const columnWidth = (texts: readonly string[]): number => Math.min(20, Math.max(0, ...texts.map(displayWidth))) + 2;
  const nameWidth = columnWidth(machines.map(({ hostname }) => hostname));
  const addressWidth = columnWidth(machines.map(({ address }) => address));
  return {
    head: [...progressLines(phases, screen.now(), columns, 0), blank],
    rows: machines.map((machine) => {
      const one = seen[machine.address];
      const [statusText, tone] = one ? getMachineStatus(machine, one.member) : ['connecting', 'reading' as const];
      const role = machine.role === 'controlplane' ? 'control plane' : 'worker';
      return [
        span(fitToWidth(machine.hostname, nameWidth)),
        span(fitToWidth(machine.address, addressWidth), 'dim'),
        span(fitToWidth(role, 15), 'dim'),
        span(statusText, tone),
      ];
    }),
    keys: machines.map(({ address }) => address),
    initial: machineAt(screen)?.address ?? '',
    title: step.kind === 'finished' ? 'done' : 'next',
    details,
  };
}

const purposes = { configure: 'install Talos on it', bootstrap: 'bootstrap etcd on it' } as const;

/** The machine is changed only if the user types its exact name. */
const machineField = confirmField('deploy-run', {
  ask(screen, { ticket }) {
    const question = deployQuestion(screen);
    return question?.ticket === ticket ? { word: question.hostname, purpose: purposes[question.kind] } : null;
  },
  confirmed(screen) {
    const question = deployQuestion(screen);
    if (question) void getDeploySession(screen).source[question.kind](question.address);
  },
});

const giveUpField = confirmField('deploy-run', {
  ask: () => ({ word: 'give up', purpose: 'end the deployment' }),
  confirmed(screen) {
    const { source, end } = getDeploySession(screen);
    source.finish();
    end('quit');
  },
  // The machine's question is still pending, so its field is reopened.
  cancelled: openQuestion,
});

/** On this page the machines get their configurations, one after another. */
export const runPage: PageDefinition = {
  content,
  isTicking: (screen) => getDeployPhases(screen).some(({ state }) => state === 'running'),
  field: fieldByKind({ 'give up': giveUpField }, machineField),
};

import { createStore, type StoreApi } from 'zustand/vanilla';
import type {
  ActionPlan,
  ActionRequest,
  ActionState,
  ActionStep,
  ActionStepProgress,
} from '../../../source/domain/actions/types.ts';
import type { ActionsSource } from '../../../source/ui/core/data-sources.ts';
import { readAt } from '../../helpers/nodes.ts';

const addresses: Readonly<Record<string, string>> = {
  ryzen: '192.168.1.101',
  intel: '192.168.1.102',
  m1mac: '192.168.1.103',
};

/** Restart of the kubelet on a node of the homelab, as it would be planned. */
export function restartOn(name: string, rest: Partial<ActionStep> = {}): ActionStep {
  const address = addresses[name] ?? '192.168.1.109';
  return {
    key: `${address} kubelet`,
    address,
    about: null,
    name: `kubelet on ${name}`,
    command: {
      program: 'talosctl',
      command: ['service', 'kubelet', 'restart'],
      endpoint: '192.168.1.101',
      node: address,
    },
    machine: null,
    instead: null,
    does: [
      'The kubelet is stopped and started again; the pods of the node go on.',
      'Until it is back, Kubernetes starts nothing here, and may show the node as not ready.',
    ],
    blocked: [],
    warnings: [],
    word: name,
    ...rest,
  };
}

export function restartPlan(steps: readonly ActionStep[]): ActionPlan {
  return {
    request: {
      kind: 'service',
      verb: 'restart',
      targets: steps.map(({ address }) => ({ address: address ?? '', service: 'kubelet' })),
    },
    title: 'restart kubelet',
    steps,
  };
}

export function progress(
  state: ActionStepProgress['state'],
  text: string | null = null,
  times: Partial<ActionStepProgress> = {},
): ActionStepProgress {
  return { state, text, startedAt: null, endedAt: null, ...times };
}

const waiting = progress('waiting');
const started = { startedAt: readAt - 12_000 } as const;
const ended = { startedAt: readAt - 20_000, endedAt: readAt - 12_000 } as const;

/** A request at its step number `at`, which stands so; the ones before are done, those after it wait. */
export function requestAt(
  at: number,
  own: ActionStepProgress,
  steps: readonly ActionStep[] = [restartOn('intel'), restartOn('m1mac')],
  ticket = 1,
): ActionState {
  const before = progress('done', 'running and healthy again after 8 s', ended);
  return {
    plan: restartPlan(steps),
    at,
    progress: steps.map((_, index) => (index < at ? before : index === at ? own : waiting)),
    ticket,
    isOver: at >= steps.length,
  };
}

const refused = restartOn('intel', {
  blocked: ['intel is not responding: no route to host; bring it back first'],
});

/** Each way in which the page can stand. */
export const requests: Readonly<Record<string, ActionState>> = {
  checking: requestAt(0, progress('checking')),
  refused: requestAt(0, progress('failed', null), [refused, restartOn('m1mac')]),
  confirming: requestAt(0, progress('confirming'), [
    restartOn('intel', { warnings: ['intel is cordoned: its pods do not come back to it'] }),
    restartOn('m1mac'),
  ]),
  'confirming a worker': requestAt(0, progress('confirming'), [restartOn('worker-1', { word: 'y' })]),
  working: requestAt(0, progress('working', null, started)),
  watching: requestAt(1, progress('watching', 'Preparing: Creating service runner', started)),
  failed: requestAt(
    0,
    progress('failed', 'kubelet failed: exit code 1; press l for its log', {
      ...ended,
    }),
  ),
  done: requestAt(2, waiting),
  'done in part': {
    ...requestAt(2, waiting),
    progress: [progress('skipped'), progress('done', 'running and healthy again after 8 s', ended)],
  },
};

/** Puts a request where the engine would have it, and notes what it is asked. */
export interface FakeActions extends ActionsSource {
  readonly asked: readonly string[];
  set(state: ActionState | null): void;
  /** From now on no word confirms: what was found before the question does not hold any more. */
  refuse(): void;
}

export interface FakeActionsOptions {
  /** What a request begins as; a text is why it does not. */
  readonly onBegin?: (request: ActionRequest) => ActionState | string;
}

export function fakeActions(
  first: ActionState | null = null,
  { onBegin = () => 'not in this test' }: FakeActionsOptions = {},
): FakeActions {
  const store: StoreApi<{ readonly state: ActionState | null }> = createStore(() => ({ state: first }));
  const asked: string[] = [];
  let isRefusing = false;
  const set = (state: ActionState | null) => store.setState({ state });
  return {
    asked,
    set,
    refuse: () => {
      isRefusing = true;
    },
    getState: () => store.getState().state,
    subscribe: (listener) => store.subscribe(listener),
    plan: (request) => ({ request, title: '', steps: [] }),
    begin: (request) => {
      asked.push(`begin ${JSON.stringify(request)}`);
      const begun = onBegin(request);
      if (typeof begun === 'string') return begun;
      set(begun);
      return null;
    },
    confirm: (ticket, typed) => {
      asked.push(`confirm ${ticket} ${JSON.stringify(typed)}`);
      const state = store.getState().state;
      const step = state?.plan.steps[state.at];
      if (isRefusing || !state || !step || state.ticket !== ticket || step.word !== typed) return false;
      set({
        ...state,
        progress: state.progress.map((one, index) => (index === state.at ? progress('working', null, started) : one)),
      });
      return true;
    },
    retry: () => asked.push('retry'),
    skip: () => asked.push('skip'),
    close: () => {
      asked.push('close');
      set(null);
    },
  };
}

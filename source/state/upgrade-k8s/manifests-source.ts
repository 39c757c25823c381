import { createStore } from 'zustand/vanilla';
import type {
  ManifestsOutcome,
  ManifestsProgress,
  ManifestsPrompter,
} from '../../domain/upgrade-k8s/manifests-prompter.ts';
import { AppError } from '../../text/errors.ts';
import type { DataSource } from '../data-source.ts';

export interface ManifestsUpdateSource extends DataSource<ManifestsProgress> {
  /** Checks whether an update is due and asks the user, unless an update is already in progress. */
  start(): void;
  answer(isAgreed: boolean): void;
}

/** Stores the messages and questions of a manifests update, which keeps running while its page is closed. */
export function createManifestsUpdateSource(
  offer: (guide: ManifestsPrompter) => Promise<ManifestsOutcome>,
  now: () => number,
): ManifestsUpdateSource {
  const store = createStore<ManifestsProgress>()(() => ({
    lines: [],
    work: null,
    question: null,
    end: null,
  }));
  let respond: ((isAgreed: boolean) => void) | null = null;
  const toActivity = (text: string) => ({ text, since: now() });
  const guide: ManifestsPrompter = {
    print: async (more) => store.setState(({ lines }) => ({ lines: [...lines, ...more] })),
    setActivity: async (text) => store.setState({ work: toActivity(text) }),
    ask: (question) =>
      new Promise((resolve) => {
        respond = resolve;
        store.setState({ question, work: null });
      }),
  };
  async function run(): Promise<ManifestsOutcome> {
    try {
      return await offer(guide);
    } catch (error) {
      if (!(error instanceof AppError)) throw error;
      await guide.print([error.message]);
      return 'left';
    }
  }
  return {
    getState: store.getState,
    subscribe: store.subscribe,
    start() {
      const state = store.getState();
      if (state.work !== null || state.question !== null) return;
      store.setState({ lines: [], work: toActivity('reading the control planes'), end: null });
      void run().then((end) => store.setState({ end, work: null }));
    },
    answer(isAgreed) {
      const resolve = respond;
      if (resolve === null) return;
      respond = null;
      // The preview is cleared because it says what would happen, which misleads once the update has started.
      if (isAgreed && store.getState().question?.key === 'update manifests') store.setState({ lines: [] });
      store.setState({ question: null, work: toActivity('checking the control planes') });
      resolve(isAgreed);
    },
  };
}

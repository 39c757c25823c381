import { shouldUncordonOnAbort } from '../../domain/run/drain/own-cordon.ts';
import { keepAwake } from '../../run-step/keep-awake.ts';
import type { DataSource } from '../../state/data-source.ts';
import type { ExitWait, RunProgress, RunView } from '../../state/run/run-view.ts';

const isAtWork = ({ state, report }: RunProgress): boolean =>
  state.phase === 'working' || (state.phase === 'ended' && report === null && shouldUncordonOnAbort(state));

export const withComputerAwake = (wait: ExitWait): ExitWait => ({
  ...wait,
  run: (signal, report) => wait.run(signal, report).finally(keepAwake()),
});

/** A sleeping computer guards no quorum, and leaves a drained node waiting. Returns a function that stops it. */
export function stayAwakeDuringSteps(runner: DataSource<RunView>, hold: () => () => void = keepAwake): () => void {
  let release: (() => void) | null = null;
  function setAwake(isWanted: boolean): void {
    if (!isWanted) release?.();
    release = isWanted ? (release ?? hold()) : null;
  }
  const unsubscribe = runner.subscribe(() => {
    const view = runner.getState();
    setAwake(view.kind === 'ours' && isAtWork(view.run));
  });
  return () => {
    unsubscribe();
    setAwake(false);
  };
}

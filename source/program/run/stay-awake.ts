import { keepAwake } from '../../run-step/keep-awake.ts';
import type { DataSource } from '../../state/data-source.ts';
import type { RunView } from '../../state/run/run-view.ts';

/** A sleeping computer guards no quorum, and leaves a drained node waiting. Returns a function that stops it. */
export function stayAwakeDuringSteps(runner: DataSource<RunView>, hold: () => () => void = keepAwake): () => void {
  let release: (() => void) | null = null;
  function setAwake(isWanted: boolean): void {
    if (!isWanted) release?.();
    release = isWanted ? (release ?? hold()) : null;
  }
  const unsubscribe = runner.subscribe(() => {
    const view = runner.getState();
    setAwake(view.kind === 'ours' && view.run.state.phase === 'working');
  });
  return () => {
    unsubscribe();
    setAwake(false);
  };
}

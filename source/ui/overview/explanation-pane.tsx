import { type ReactElement, useMemo, useSyncExternalStore } from 'react';
import type { Tone } from '../../views/tone.ts';
import { LineList } from '../components/lines.tsx';
import type { PaneSize } from '../components/pane.tsx';
import { FramedPane } from '../components/pane.tsx';
import type { Screen } from '../core/screen.ts';
import type { ShownExplanation } from '../core/shown-explanation.ts';
import { useCluster, useView } from '../core/stores.tsx';
import { frameColumns } from '../text/edges.ts';
import { blankLine, span } from '../text/lines.ts';
import type { ClusterRow } from './cluster-rows.ts';
import type { ChoiceKeys } from './explanation-choices.ts';
import { explanationLines } from './explanation-lines.ts';

/** The explanation depends on the run and the selection, as well as on the cluster. */
export function useExplanation({ explanation, upgrade }: Screen): ShownExplanation | null {
  useSyncExternalStore(upgrade.run.subscribe, explanation);
  useView(() => explanation());
  return useCluster(() => explanation());
}

interface ExplanationPaneProps extends ChoiceKeys, PaneSize {
  readonly explanation: ShownExplanation;
  readonly muted: ClusterRow | null;
  /** Set if it continues the table's frame. */
  readonly joinedTone: Tone | undefined;
}

export function ExplanationPane({
  explanation,
  muted,
  joinedTone,
  columns,
  rows,
  fixKey,
  muteKey,
}: ExplanationPaneProps): ReactElement {
  const [title = blankLine, ...lines] = useMemo(
    () => explanationLines(explanation, { fixKey, muteKey }, columns - frameColumns, rows - 1),
    [explanation, fixKey, muteKey, columns, rows],
  );
  const foot = muted ? [span(`${muted.key} `, 'accent'), span(muted.text, 'dim')] : blankLine;
  return (
    <FramedPane title={title} foot={foot} joinedTone={joinedTone} columns={columns} rows={rows}>
      <LineList lines={lines} />
    </FramedPane>
  );
}

import { Box } from 'ink';
import { memo, type ReactElement, useSyncExternalStore } from 'react';
import { LineList } from '../components/lines.tsx';
import type { Screen } from '../core/screen.ts';
import type { ShownExplanation } from '../core/shown-explanation.ts';
import { useCluster, useView } from '../core/stores.tsx';
import type { ChoiceKeys } from './explanation-choices.ts';
import { explanationLines } from './explanation-lines.ts';

/** The explanation depends on the run and the selection, as well as on the cluster. */
export function useExplanation({ explanation, upgrade }: Screen): ShownExplanation | null {
  useSyncExternalStore(upgrade.run.subscribe, explanation);
  useView(() => explanation());
  return useCluster(() => explanation());
}

interface ExplanationPaneProps extends ChoiceKeys {
  readonly explanation: ShownExplanation;
  readonly columns: number;
  readonly rows: number;
}

export const ExplanationPane = memo(function ExplanationPane({
  explanation,
  columns,
  rows,
  ...keys
}: ExplanationPaneProps): ReactElement {
  return (
    <Box flexDirection="column" height={rows} flexShrink={0} overflow="hidden">
      <LineList lines={explanationLines(explanation, keys, columns, rows)} />
    </Box>
  );
});

import { Box, Text } from 'ink';
import type { ReactElement } from 'react';
import { AnswerRow, FactList, Section } from '../components/frame.tsx';
import { ShortTable } from '../components/short-table.tsx';
import type { PlanLayout } from './plan-layout.ts';

interface PlanFrameProps {
  readonly layout: PlanLayout;
  readonly columns: number;
}

/** The upper half of a page that plans a run. */
export function PlanFrame({ layout, columns }: PlanFrameProps): ReactElement {
  const { answer, table, facts, factRows, gap, height } = layout;
  return (
    <Box flexDirection="column" flexShrink={0} height={height} overflow="hidden">
      <AnswerRow answer={answer} columns={columns} />
      {table.rows.length > 0 && <ShortTable headings={table.headings} rows={table.rows} columns={columns} />}
      {table.folded !== null && <Text dimColor wrap="truncate">{`   ${table.folded}`}</Text>}
      {facts.length > 0 && (
        <Section title="before you start" gap={gap} columns={columns}>
          <FactList facts={facts} columns={columns} rows={factRows} />
        </Section>
      )}
    </Box>
  );
}

import { Box } from 'ink';
import type { ReactElement, ReactNode } from 'react';
import type { Answer, Fact, KeyChoice } from '../../domain/base/frame.ts';
import { answerLines, factLines, keyChoiceLines, sectionLine } from '../text/frame-lines.ts';
import { LineList, LineText } from './lines.tsx';

interface WidthProps {
  readonly columns: number;
}

export function AnswerRow({ answer, columns }: WidthProps & { readonly answer: Answer }): ReactElement {
  return <LineList lines={answerLines(answer, columns)} />;
}

interface SectionProps extends WidthProps {
  readonly title: string;
  readonly hint?: string;
  /** The number of empty rows above it. */
  readonly gap?: number;
  readonly children: ReactNode;
}

export function Section({ title, hint = '', gap = 0, columns, children }: SectionProps): ReactElement {
  return (
    <Box flexDirection="column" flexShrink={0} marginTop={gap}>
      <LineText line={sectionLine(title, hint, columns)} />
      {children}
    </Box>
  );
}

interface FactListProps extends WidthProps {
  readonly facts: readonly Fact[];
  /** What must not be cut may take more. */
  readonly rows: number;
}

export function FactList({ facts, columns, rows }: FactListProps): ReactElement {
  return <LineList lines={factLines(facts, columns, rows)} />;
}

export function ChoiceList({
  choices,
  columns,
}: WidthProps & { readonly choices: readonly KeyChoice[] }): ReactElement {
  return <LineList lines={keyChoiceLines(choices, columns)} />;
}

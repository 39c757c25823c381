import { Box, Text } from 'ink';
import Spinner from 'ink-spinner';
import { Fragment, type ReactElement, useSyncExternalStore } from 'react';
import { actionHeaderWords as actionWords } from '../actions/action-view.ts';
import {
  actionPart,
  type HeaderContent,
  markedPart,
  type PlacedPart,
  placeHeader,
  practiceMark,
  practicePart,
  selectHeader,
  separators,
  upgradePart,
} from '../format/header.ts';
import { headerWords } from '../run/notices.ts';
import { useRunWords } from '../run/use-run.ts';
import type { Screen } from '../screen.ts';
import { useCluster, useView } from '../stores.tsx';
import { healthColours } from '../theme.ts';
import { isWizardOpen } from '../upgrade/upgrade-view.ts';

const yellow: readonly PlacedPart['kind'][] = [
  'lateness',
  'certificate',
  'read-only',
  'role',
  'other health',
  'upgrade',
  'action',
  'marked',
];

function colourOf({ kind }: PlacedPart, { health, isAsking }: HeaderContent): { color?: string } {
  if (kind === 'health') return isAsking ? {} : { color: healthColours[health] };
  if (kind === 'production') return { color: 'red' };
  return yellow.includes(kind) ? { color: 'yellow' } : {};
}

/** The spinner before "asking the nodes", plus a blank. */
const spinnerWidth = 2;

export interface HeaderProps {
  readonly columns: number;
  readonly screen: Pick<Screen, 'upgrade' | 'everyday' | 'faults'>;
}

/** One line with the overall health and any upgrade in progress. */
export function Header({ columns, screen }: HeaderProps): ReactElement {
  const content = useCluster(selectHeader);
  const isOpen = useView(isWizardOpen);
  const run = useRunWords(screen.upgrade.run, headerWords);
  const marked = useView((view) => view.marked.length);
  const isActionOpen = useView((view) => view.pages.at(-1) === 'action');
  const { subscribe, getState } = screen.everyday.actions;
  const action = actionWords(useSyncExternalStore(subscribe, getState));
  // The pages of runs and actions show more details themselves.
  const parts = [
    ...(screen.faults === null ? [] : [practicePart(practiceMark)]),
    ...(marked === 0 ? [] : markedPart(marked)),
    ...content.parts,
    ...(isOpen || run === null ? [] : [upgradePart(run)]),
    ...(isActionOpen || action === null ? [] : [actionPart(action)]),
  ];
  const placed = placeHeader(parts, columns - (content.isAsking ? spinnerWidth : 0));
  const sides = {
    left: placed.filter(({ side }) => side === 'left'),
    right: placed.filter(({ side }) => side === 'right'),
  };
  return (
    <Box width={columns} justifyContent="space-between">
      <Text bold wrap="truncate">
        {' '}
        {sides.left.map((one, index) => (
          <Fragment key={one.kind}>
            {index === 0 ? '' : separators.left}
            <Text {...colourOf(one, content)}>{one.text}</Text>
          </Fragment>
        ))}
      </Text>
      <Text wrap="truncate">
        {sides.right.map((one, index) => (
          <Fragment key={one.kind}>
            {index === 0 ? '' : separators.right}
            {one.kind === 'health' && content.isAsking ? (
              <>
                <Spinner type="dots" />{' '}
              </>
            ) : null}
            <Text {...colourOf(one, content)}>{one.text}</Text>
          </Fragment>
        ))}{' '}
      </Text>
    </Box>
  );
}

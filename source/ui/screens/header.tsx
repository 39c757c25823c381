import { Box, Text } from 'ink';
import { Fragment, type ReactElement, useSyncExternalStore } from 'react';
import { toLivePageInput } from '../../state/run/live-facts.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import { actionHeaderText } from '../actions/action-view.ts';
import { practiceBadgeText, type Screen } from '../core/screen.ts';
import { useCluster, useView } from '../core/stores.tsx';
import { stylesByTone } from '../core/theme.ts';
import {
  type FittedHeaderPart,
  fitHeaderParts,
  optionalPart,
  practiceHeaderPart,
  selectHeader,
  separatorByHeaderSide,
} from '../format/header.ts';
import { isWizardOpen } from '../pages/upgrade-view.ts';
import { describeRunForHeader } from '../run/notices.ts';
import { useRunText } from '../run/use-run.ts';
import type { Tone } from '../text/lines.ts';

const warningPartKinds: readonly FittedHeaderPart['kind'][] = [
  'link lost',
  'lateness',
  'certificate',
  'read-only',
  'role',
];

function getPartTone({ kind, isWarning }: FittedHeaderPart): Tone {
  if (kind === 'production') return 'blocked';
  if (kind === 'name' || kind === 'practice') return 'bold';
  if (kind === 'upgrade' || kind === 'action' || kind === 'marked') return 'accent';
  if (isWarning || warningPartKinds.includes(kind)) return 'warning';
  return kind === 'endpoint' || kind === 'context' ? 'dim' : 'plain';
}

/** These read as one phrase: "PRACTICE homelab via bastion". */
const placeKinds: readonly FittedHeaderPart['kind'][] = ['production', 'name', 'jump host'];

export interface HeaderProps {
  readonly columns: number;
  readonly screen: Pick<Screen, 'cluster' | 'upgrade' | 'sources' | 'faults'>;
}

/** Row 1 of every page: the place, any work in progress, and the three counts. */
export function Header({ columns, screen }: HeaderProps): ReactElement {
  const content = useCluster(selectHeader);
  const isOpen = useView(isWizardOpen);
  const toInput = (run: RunProgress) => toLivePageInput(run, screen.cluster(), screen.upgrade.survey.getState());
  const runText = useRunText(screen.upgrade.run, (view) => describeRunForHeader(view, toInput)?.text ?? null);
  const shortRunText = useRunText(screen.upgrade.run, (view) => describeRunForHeader(view)?.short ?? null);
  const marked = useView((view) => view.marked.length);
  const isActionOpen = useView((view) => view.pages.at(-1) === 'action');
  const { subscribe, getState } = screen.sources.actions;
  const action = actionHeaderText(useSyncExternalStore(subscribe, getState));
  // A run or action is omitted while its own page is open, because that page shows more detail.
  const parts = [
    ...(screen.faults === null ? [] : [practiceHeaderPart(practiceBadgeText)]),
    ...optionalPart('marked', 'right', marked === 0 ? null : `${marked} marked`),
    ...optionalPart('upgrade', 'right', isOpen ? null : runText, shortRunText ?? undefined),
    ...(isActionOpen || action === null ? [] : optionalPart('action', 'right', action.text, action.short)),
    ...content.parts,
  ];
  const placed = fitHeaderParts(parts, columns);
  const getPartStyle = (part: FittedHeaderPart) => stylesByTone[getPartTone(part)];
  const sides = {
    left: placed.filter(({ side }) => side === 'left'),
    right: placed.filter(({ side }) => side === 'right'),
  };
  return (
    <Box width={columns} justifyContent="space-between">
      <Text wrap="truncate">
        {' '}
        {sides.left.map((part, index) => (
          <Fragment key={part.kind}>
            <Text dimColor>{index === 0 ? '' : placeKinds.includes(part.kind) ? ' ' : separatorByHeaderSide.left}</Text>
            <Text {...getPartStyle(part)}>{part.text}</Text>
          </Fragment>
        ))}
      </Text>
      <Text wrap="truncate">
        {sides.right.map((part, index) => (
          <Fragment key={part.kind}>
            {index === 0 ? '' : separatorByHeaderSide.right}
            <Text {...getPartStyle(part)}>{part.text}</Text>
          </Fragment>
        ))}{' '}
      </Text>
    </Box>
  );
}

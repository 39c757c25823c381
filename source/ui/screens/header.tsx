import { Box, Text } from 'ink';
import Spinner from 'ink-spinner';
import { Fragment, type ReactElement, useSyncExternalStore } from 'react';
import { actionHeaderText } from '../actions/action-view.ts';
import { practiceBadgeText, type Screen } from '../core/screen.ts';
import { useCluster, useView } from '../core/stores.tsx';
import { healthTones, stylesByTone } from '../core/theme.ts';
import {
  actionHeaderPart,
  type FittedHeaderPart,
  fitHeaderParts,
  type HeaderContent,
  markedCountParts,
  practiceHeaderPart,
  selectHeader,
  separatorByHeaderSide,
  upgradeHeaderPart,
  withPlannedOutageText,
} from '../format/header.ts';
import { describeOnlyPlannedOutages, usePlannedOutages } from '../overview/planned-outage.ts';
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
  'other health',
];

function getPartTone(
  { kind, isWarning }: FittedHeaderPart,
  { health, isConnecting }: HeaderContent,
  isPlanned: boolean,
): Tone {
  if (kind === 'health') return isPlanned ? 'accent' : isConnecting ? 'plain' : healthTones[health];
  if (['production', 'app trouble'].includes(kind)) return 'blocked';
  if (kind === 'name' || kind === 'practice') return 'bold';
  if (kind === 'upgrade' || kind === 'action' || kind === 'marked') return 'accent';
  if (isWarning || warningPartKinds.includes(kind)) return 'warning';
  return kind === 'endpoint' || kind === 'context' || kind === 'jump host' ? 'dim' : 'plain';
}

/** The width of the spinner before "asking the nodes", including the space after the spinner. */
const spinnerWidth = 2;

export interface HeaderProps {
  readonly columns: number;
  readonly screen: Pick<Screen, 'upgrade' | 'sources' | 'faults'>;
}

/** Shows one line with the overall health and any upgrade in progress. */
export function Header({ columns, screen }: HeaderProps): ReactElement {
  const content = useCluster(selectHeader);
  const isOpen = useView(isWizardOpen);
  const run = useRunText(screen.upgrade.run, describeRunForHeader);
  const outages = usePlannedOutages(screen.upgrade.run);
  const planned = useCluster((state) => describeOnlyPlannedOutages(state, outages));
  const isRunNamed = planned !== null && outages.some(({ isInProgress }) => isInProgress);
  const marked = useView((view) => view.marked.length);
  const isActionOpen = useView((view) => view.pages.at(-1) === 'action');
  const { subscribe, getState } = screen.sources.actions;
  const action = actionHeaderText(useSyncExternalStore(subscribe, getState));
  // A run or action is omitted while its own page is open, because that page shows more detail.
  const parts = [
    ...(screen.faults === null ? [] : [practiceHeaderPart(practiceBadgeText)]),
    ...(marked === 0 ? [] : markedCountParts(marked)),
    ...(planned ? withPlannedOutageText(content.parts, planned) : content.parts),
    ...(isOpen || isRunNamed || run === null ? [] : [upgradeHeaderPart(run)]),
    ...(isActionOpen || action === null ? [] : [actionHeaderPart(action)]),
  ];
  const placed = fitHeaderParts(parts, columns - (content.isConnecting ? spinnerWidth : 0));
  const getPartStyle = (part: FittedHeaderPart) => stylesByTone[getPartTone(part, content, planned !== null)];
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
            <Text dimColor>{index === 0 ? '' : separatorByHeaderSide.left}</Text>
            <Text {...getPartStyle(part)}>{part.text}</Text>
          </Fragment>
        ))}
      </Text>
      <Text wrap="truncate">
        {sides.right.map((part, index) => (
          <Fragment key={part.kind}>
            {index === 0 ? '' : separatorByHeaderSide.right}
            {part.kind === 'health' && content.isConnecting ? (
              <>
                <Spinner type="dots" />{' '}
              </>
            ) : null}
            <Text {...getPartStyle(part)}>{part.text}</Text>
          </Fragment>
        ))}{' '}
      </Text>
    </Box>
  );
}

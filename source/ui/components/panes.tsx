import { Box, Text } from 'ink';
import { Component, type ReactElement, type ReactNode } from 'react';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { Layout } from '../format/layout.ts';
import { LogPane } from '../logs/log-pane.tsx';
import type { Pane } from '../view-state.ts';
import { ServicesPane } from './services-pane.tsx';

interface Props {
  /** The name for the error message, e.g. "the node table". */
  readonly pane: string;
  readonly children: ReactNode;
}

/** If a pane fails to draw, only that pane disappears. */
export class ErrorBoundary extends Component<Props, { readonly message: string | null }> {
  override state: { readonly message: string | null } = { message: null };

  static getDerivedStateFromError(error: unknown): { message: string } {
    return { message: sanitizeLine(error instanceof Error ? error.message : String(error)) };
  }

  override render(): ReactNode {
    if (this.state.message === null) return this.props.children;
    return (
      <Text color="red" wrap="truncate">
        ✖ {this.props.pane} cannot be shown ({this.state.message}). Please report it.
      </Text>
    );
  }
}

interface PanesProps {
  readonly layout: Layout;
  readonly pane: Pane;
}

/** The line between two panes. */
function Divider({ rows }: { readonly rows: number }): ReactElement {
  return <Text dimColor>{['┬', ...Array.from({ length: rows - 1 }, () => '│')].join('\n')}</Text>;
}

/** Services and log of the selected node: side by side, or only one if space is short. */
export function Panes({ layout, pane }: PanesProps): ReactElement {
  const { panes: rows, services, log } = layout;
  return (
    <Box height={rows} overflow="hidden">
      {services === 0 ? null : (
        <Box width={services} flexShrink={0} flexDirection="column">
          <ErrorBoundary pane="the services">
            <ServicesPane columns={services} rows={rows} focused={pane === 'services'} />
          </ErrorBoundary>
        </Box>
      )}
      {services > 0 && log > 0 ? (
        <Box width={1} flexShrink={0}>
          <Divider rows={rows} />
        </Box>
      ) : null}
      {log === 0 ? null : (
        <Box flexGrow={1} flexShrink={1} flexDirection="column" overflow="hidden">
          <ErrorBoundary pane="the log">
            <LogPane columns={log} rows={rows} focused={pane === 'log'} />
          </ErrorBoundary>
        </Box>
      )}
    </Box>
  );
}

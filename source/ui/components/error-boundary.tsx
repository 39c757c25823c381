import { Text } from 'ink';
import { Component, type ReactNode } from 'react';
import { sanitizeLine } from '../../text/sanitize.ts';

interface ErrorBoundaryProps {
  /** The pane's name in the error message, e.g. "the node table". */
  readonly pane: string;
  readonly children: ReactNode;
}

/** If a pane fails to draw, only that pane disappears. */
export class ErrorBoundary extends Component<ErrorBoundaryProps, { readonly message: string | null }> {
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

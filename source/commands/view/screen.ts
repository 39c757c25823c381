/** This module re-exports the drawing code, so that it is loaded with a single import. */
export { formatExitMessage } from '../../ui/run/quit.ts';
export { startScreen } from '../../ui/start.tsx';

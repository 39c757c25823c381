/** This module re-exports the drawing code, so that it is loaded with a single import. */

export { startScreen } from '../../ui/start.tsx';
export { formatViewExitMessage } from './exit-message.ts';

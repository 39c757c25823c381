/** What draws. In one place, so that it is loaded at once. */
export { wordsAfterQuit } from '../../ui/run/quit.ts';
export { startScreen } from '../../ui/start.tsx';

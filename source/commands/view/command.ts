import { defineCommand, type OptionValues, type SharedValues } from '../command.ts';
import { canMoveCursor, hasTerminal, usageError } from '../usage.ts';

const viewOptions = {
  plain: {
    type: 'boolean',
    help: 'print a summary, then each change as it happens; for screen readers and dumb terminals',
  },
} as const;

function parseViewRequest({ plain = false, once, json }: OptionValues<typeof viewOptions> & SharedValues): {
  readonly plain: boolean;
} {
  if (plain && (once || json)) throw usageError(`--plain does not work with --${json ? 'json' : 'once'}`);
  return { plain };
}

/** The default command. It runs if none is given, and cannot be typed by name. */
export const liveViewCommand = defineCommand({
  name: 'view',
  group: 'cluster',
  summary: 'open the live view; in a pipe, print the node table',
  options: viewOptions,
  refusesOnce: null,
  takesContexts: true,
  read: parseViewRequest,
  draws: ({ plain }) => !plain,
  async run(program, { plain }, shutdown) {
    if (plain) return (await import('./plain/run.ts')).runPlainLiveView(program, shutdown);
    if (program.once || !hasTerminal() || !canMoveCursor()) {
      if (program.contexts) return (await import('../nodes/several.ts')).printEachContextOnce(program, shutdown);
      return (await import('../nodes/run.ts')).printNodesOnce(program, shutdown);
    }
    return (await import('./open.ts')).openLiveView(program, null, shutdown);
  },
});

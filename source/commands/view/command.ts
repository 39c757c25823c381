import { defineCommand, type SharedValues, type Values } from '../command.ts';
import { hasCursor, hasTerminal, usage } from '../usage.ts';

const options = {
  plain: {
    type: 'boolean',
    help: 'print a summary, then each change as it happens; for screen readers and dumb terminals',
  },
} as const;

function read({ plain = false, once, json }: Values<typeof options> & SharedValues): {
  readonly plain: boolean;
} {
  if (plain && (once || json)) throw usage(`--plain does not work with --${json ? 'json' : 'once'}`);
  return { plain };
}

/** This is the default command. It runs if none is given, and cannot be typed by name. */
export const view = defineCommand({
  name: 'view',
  group: 'cluster',
  summary: 'open the live view; in a pipe, print the node table',
  options,
  refusesOnce: null,
  read,
  draws: ({ plain }) => !plain,
  async run(program, { plain }, shutdown) {
    if (plain) return (await import('./plain/run.ts')).watchPlainly(program, shutdown);
    if (program.once || !hasTerminal() || !hasCursor()) {
      return (await import('../nodes/run.ts')).runOnce(program, shutdown);
    }
    return (await import('./open.ts')).openLiveView(program, null, shutdown);
  },
});

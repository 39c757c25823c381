import { describe, expect, it } from 'vitest';
import { buildUpgradePlanText } from '../../../source/commands/upgrade/plan-text.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { commandLinesFor } from '../../helpers/advice.ts';
import { type InputOptions, makeInput } from '../../helpers/plans.ts';

const identity = { talosconfig: '/home/kim/.talos/config', context: 'homelab' };
const heading = {
  clusterName: 'homelab',
  identity,
  commandLines: commandLinesFor(identity),
  isPractice: false,
};

function textFor(options: InputOptions = {}, isAnswered = true, isPractice = false) {
  const plan = buildUpgradePlan(makeInput(options));
  return buildUpgradePlanText({ plan, isAnswered }, { ...heading, isPractice });
}

const lastLine = (text: string): string => text.trimEnd().split('\n').at(-1) ?? '';

describe('the plan as text', () => {
  it('matches the snapshot', () => {
    expect(textFor({ choices: { leftOut: ['192.168.1.102'] } }).text).toMatchSnapshot();
  });

  it('marks the commands of a blocked plan as blocked', () => {
    const { text, exitCode } = textFor({ roles: ['os:reader'] });
    expect(exitCode).toBe(1);
    expect(text).toContain('\nCommands, in this order, once nothing blocks them\n');
    expect(lastLine(text)).toBe('✖ blocked by: Access');
  });

  it('says when a node has no command', () => {
    const { text } = textFor({
      choices: { target: { version: 'v1.13.9', image: 'not an image' } },
    });
    expect(text).toContain('# 1 of 3: intel\n# no command: see the checks\n');
  });

  it.each([
    [{}, true, /^✔ ready: \d+ passed/, 0],
    [
      { choices: { target: { version: 'v1.13.1', image: null } } },
      true,
      /^✔ nothing to do: everything is at the target$/,
      0,
    ],
    [{ survey: { ephemeral: { status: 'loading' } } }, true, /^✖ timed out: Space$/, 1],
    [{ nodes: [] }, false, /^✖ no node responds$/, 2],
  ] as const)('ends with the verdict and sets the exit code (case %#)', (options, isAnswered, verdict, code) => {
    const { text, exitCode } = textFor(options as InputOptions, isAnswered);
    expect(lastLine(text)).toMatch(verdict);
    expect(exitCode).toBe(code);
  });

  it('counts skipped checks and gives them their own glyph', () => {
    const { text } = textFor({ choices: { target: { version: 'v1.13.1', image: null } } });
    expect(text).toContain('\nChecks: 10 passed, 11 skipped\n');
    expect(text).toContain('\n  – Space: no node to upgrade\n');
  });

  it('says that commands of the practice cluster are of no use elsewhere', () => {
    expect(textFor({}, true, true).text).toContain('\n# these work only on this practice cluster');
    expect(textFor().text).not.toContain('practice');
  });

  it('strips escape sequences and injected line breaks', () => {
    const plan = buildUpgradePlan(makeInput());
    const nodes = plan.nodes.map((node) => ({ ...node, place: 'x\n# 1 of 1: evil\u001b[2J\u202e' }));
    const { text } = buildUpgradePlanText({ plan: { ...plan, nodes }, isAnswered: true }, heading);
    expect(text).not.toMatch(/[\u001b\u202e]|^# 1 of 1: evil/m);
  });
});

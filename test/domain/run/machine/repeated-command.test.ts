import { expect, it } from 'vitest';
import { shortenRepeatedCommand } from '../../../../source/domain/run/machine/dialogue.ts';
import { afterFirstNode, askWith } from '../overview-lab.ts';
import { drive, runNode, runPlan } from '../run-lab.ts';

const imageOf = (digit: string): string => `factory.talos.dev/metal-installer/${digit.repeat(64)}:v1.13.3`;
const commandOf = (node: string, ...args: readonly string[]) => ({
  program: 'talosctl',
  command: ['upgrade', ...args],
  endpoint: '10.0.0.9',
  node,
});
const usual = ['--image', imageOf('a')];

const planOf = (role: 'worker' | 'controlplane', args: readonly string[]) =>
  runPlan({
    nodes: [1, 2].map((at) => ({
      ...runNode(`n${at}`, `10.0.0.${at}`, role),
      command: commandOf(`10.0.0.${at}`, ...args),
    })),
  });

function shortenSecond(args: readonly string[], plan = planOf('worker', usual)) {
  const run = afterFirstNode(plan);
  askWith(run, { command: commandOf('10.0.0.2', ...args) });
  expect(run.state().phase).toBe('confirming');
  return shortenRepeatedCommand(run.state());
}

it('shortens the command of the second worker to its version and its node', () => {
  expect(shortenSecond(usual)).toEqual({ sameAs: 'n1', text: expect.stringMatching(/ …:v1\.13\.3 .*10\.0\.0\.2$/) });
});

it('keeps the start of another schematic, and does not call the command the same', () => {
  expect(shortenSecond(['--image', imageOf('b')])).toEqual({
    sameAs: null,
    text: expect.stringContaining('/bbbbbbbb…:v1.13.3'),
  });
});

it('keeps a registry that the user has not seen yet', () => {
  const image = imageOf('a').replace('factory.talos.dev', 'mirror.example');
  expect(shortenSecond(['--image', image])?.text).toContain('mirror.example/');
});

it('does not shorten a command with another flag, or without an image', () => {
  expect(shortenSecond([...usual, '--drain=false'])).toBeNull();
  expect(shortenSecond([], planOf('worker', []))).toBeNull();
});

it("does not shorten a control plane's command, or the first worker's", () => {
  expect(shortenSecond(usual, planOf('controlplane', usual))).toBeNull();
  const run = drive(planOf('worker', usual));
  run.toQuestion();
  expect(shortenRepeatedCommand(run.state())).toBeNull();
});

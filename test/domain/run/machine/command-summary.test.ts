import { expect, it } from 'vitest';
import { splitUpgrade } from '../../../../source/domain/preflight/split-upgrade.ts';
import { summarizeCommand } from '../../../../source/domain/run/machine/dialogue.ts';

const image = `factory.talos.dev/metal-installer/${'a'.repeat(64)}:v1.13.3`;
const toCommand = (words: string) => ({
  program: 'talosctl',
  command: words.split(' '),
  endpoint: '10.0.0.9',
  node: '10.0.0.2',
});
const summarize = (words: string): string => summarizeCommand(toCommand(words));

it('shortens the image to its version, and leaves out how talosctl reports and how long it waits', () => {
  expect(summarize(`upgrade --image ${image} --progress plain --drain-timeout 300s`)).toBe(
    'talosctl upgrade --image …:v1.13.3 -n 10.0.0.2',
  );
  expect(summarize('reboot --wait --timeout 30m')).toBe('talosctl reboot --wait -n 10.0.0.2');
});

it.each(['--drain=false', '--stage', '--force', '--legacy', '--reboot-mode powercycle'])('keeps %s', (flag) => {
  expect(summarize(`upgrade --image ${image} ${flag} --progress plain`)).toBe(
    `talosctl upgrade --image …:v1.13.3 ${flag} -n 10.0.0.2`,
  );
});

it('keeps the time after which a node takes a configuration back', () => {
  expect(summarize('apply-config --mode try --timeout 60s')).toBe(
    'talosctl apply-config --mode try --timeout 60s -n 10.0.0.2',
  );
});

it.each(['mirror.example:5000/installer', 'mirror.example/installer@sha256:0123abcd'])(
  'keeps all of %s, which does not end with a version',
  (name) => {
    expect(summarize(`upgrade --image ${name}`)).toBe(`talosctl upgrade --image ${name} -n 10.0.0.2`);
  },
);

it('names the reboot that follows as a call of its own', () => {
  const split = splitUpgrade(toCommand(`upgrade --image ${image} --drain-timeout 300s`), 'v1.13.2', 'v1.14.0');
  expect(summarizeCommand(split)).toBe('talosctl upgrade --image …:v1.13.3 -n 10.0.0.2, then reboot');
});

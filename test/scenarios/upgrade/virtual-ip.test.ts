import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { runProgram } from '../../helpers/program.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';
import { practiceTalosctl } from '../../helpers/simulation/talosctl.ts';
import { installTalosctl, type TalosctlProgram } from '../../helpers/talosctl-programs.ts';

const intel = '192.168.1.102';
const m1mac = '192.168.1.103';

/** A talosctl for a cluster with one more address. intel answers there, and `next` once a node is told to reboot. */
function withAddress({ sandbox, practice }: RunPractice, virtual: string, next: string): TalosctlProgram {
  const talosctl = practiceTalosctl(practice.directory);
  let holder = intel;
  return installTalosctl(sandbox, (call) => {
    const at = holder;
    if (call.args.includes('reboot')) holder = next;
    if (!call.args.join().includes(virtual)) return talosctl(call);
    const namePattern = new RegExp(`(?<="(?:node|hostname)": *")${at}(?=")|^${at}(?= )`, 'gm');
    return talosctl({
      ...call,
      args: call.args.map((word) => word.replaceAll(virtual, at)),
      print: (descriptor, text) => call.print(descriptor, String(text).replace(namePattern, virtual)),
    });
  });
}

it.each([
  ['though its virtual IP moves meanwhile', '192.168.1.100', m1mac],
  ['named by a floating IP that no machine lists', '203.0.113.107', intel],
])('only the machine that was confirmed is rebooted, %s', async (_, virtual, next) => {
  const lab = await openRunPractice();
  const { path, calls } = withAddress(lab, virtual, next);
  const talosconfig = readFileSync(lab.practice.talosconfigPath, 'utf8').replace(
    /nodes:(\s+- \S+)+/,
    `nodes: [${virtual}]`,
  );
  const config = lab.sandbox.put('home/moving', talosconfig);
  const args = ['reboot', 'intel', '--yes', 'intel', '--talosconfig', config, '--talosctl', path];
  const { exitCode, stdout } = await runProgram(lab.sandbox, args);
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining('1 node rebooted')]);
  const asked = calls();
  expect(asked.some((call) => call.includes(` ${virtual} `))).toBe(true);
  const changes = asked.filter((call) => /(^| )reboot /.test(call));
  expect(changes).toHaveLength(1);
  expect(changes[0]).toMatch(new RegExp(` -n ${intel}( |$)`));
});

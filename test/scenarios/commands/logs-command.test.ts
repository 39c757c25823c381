import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { computer, isRunning, until } from '../../helpers/computer.ts';
import { type Lab, openLab, openLabWithKubernetes, rebootOf } from '../../helpers/lab.ts';
import { runProgram, spawnProgram } from '../../helpers/program.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

const linesOf = (text: string): readonly string[] => text.split('\n').slice(0, -1);

/** Starts talos-tui, and reads its output while it runs. */
function start(lab: Lab, ...args: readonly string[]) {
  const child = spawnProgram(lab.sandbox, args);
  function collect(stream: Readable | null): () => string {
    let text = '';
    stream?.setEncoding('utf8').on('data', (piece: string) => {
      text += piece;
    });
    return () => text;
  }
  const closed = once(child, 'close').then(([exitCode, signal]) => ({ exitCode, signal }));
  return { child, stdout: collect(child.stdout), stderr: collect(child.stderr), ended: () => computer.wait(closed) };
}

const left = (lab: Lab): readonly number[] => lab.talosctl.pids().filter(isRunning);

describe('talos-tui logs', () => {
  it('merges lines by time, each prefixed with its node and service', async () => {
    const lab = await openLabWithKubernetes();
    const { exitCode, stdout, stderr } = await lab.run('logs', '-s', 'etcd', '--tail', '40');
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
    const lines = linesOf(stdout);
    expect(lines).toHaveLength(120);
    const times = lines.map((line) => /^(?:ryzen|intel|m1mac) etcd: \{.*"ts":"([^"]+)"/.exec(line)?.[1] ?? '');
    expect(times).not.toContain('');
    expect(times).toEqual(times.toSorted());
    expect(left(lab)).toEqual([]);
    // A list of the members, and one reading a log.
    expect(lab.talosctl.calls().filter((call) => call.startsWith('get members'))).not.toEqual([]);
    expect(lab.talosctl.calls().filter((call) => call.startsWith('logs etcd --tail 40 '))).toHaveLength(3);
  });

  it('prints a single log without prefixes, and skips discovery for a node given by address', async () => {
    const lab = openLab();
    const { exitCode, stdout } = await lab.run('logs', '192.168.1.102', '-s', 'kubelet', '--tail', '3');
    expect(exitCode).toBe(0);
    expect(linesOf(stdout)).toEqual(Array(3).fill(expect.stringMatching(/^[IWE]\d{4} /)));
    expect(lab.talosctl.calls()).toEqual([expect.stringMatching(/^logs kubelet --tail 3 .*-n 192\.168\.1\.102 /)]);
  });

  it('prints the services, the kernel and the events with --all', async () => {
    const { exitCode, stdout } = await openLab().run('logs', 'ryzen', '--all', '--tail', '1', '--json');
    expect(exitCode).toBe(0);
    const names = linesOf(stdout).map((line) => JSON.parse(line).source);
    expect(names).toEqual(expect.arrayContaining(['etcd', 'kubelet', 'controller-runtime', 'kernel', 'events']));
  });

  it('filters lines by pattern, severity and start time', async () => {
    const lab = openLab();
    const small = await lab.run('logs', 'ryzen', '-s', 'kubelet', '--grep', 'syncloop \\(probe');
    expect(linesOf(small.stdout).length).toBeGreaterThan(10);
    expect(linesOf(small.stdout).every((line) => line.includes('SyncLoop (probe'))).toBe(true);
    const severe = await lab.run('logs', 'ryzen', 'intel', '-s', 'kubelet', '--level', 'warn');
    expect(linesOf(severe.stdout).length).toBeGreaterThan(10);
    expect(linesOf(severe.stdout).every((line) => /^(ryzen|intel) kubelet: [WE]\d{4} /.test(line))).toBe(true);
    const since = await lab.run('logs', 'ryzen', '-s', 'etcd', '--since', '1h', '--json');
    const times = linesOf(since.stdout).map((line) => Date.parse(JSON.parse(line).time));
    expect(times.length).toBeGreaterThan(10);
    expect(Math.min(...times)).toBeGreaterThan(Date.now() - 3_700_000);
    // A capital letter is meant as one.
    const nothing = await lab.run('logs', 'ryzen', '-s', 'kubelet', '--grep', 'SYNCLOOP');
    expect(nothing).toMatchObject({ exitCode: 0, stdout: '', stderr: '' });
  });

  it('prints objects with --json, including for dmesg, events and containers', async () => {
    const lab = openLab();
    const container = 'kube-system/kube-apiserver';
    const args = ['--dmesg', '--events', '-k', container, '--tail', '2', '--json'];
    const { exitCode, stdout, stderr } = await lab.run('logs', 'ryzen', ...args);
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
    const objects = linesOf(stdout).map((line) => JSON.parse(line));
    expect(objects.map(({ kind }) => kind).toSorted()).toEqual(
      ['container', 'events', 'kernel'].flatMap((kind) => [kind, kind]),
    );
    for (const one of objects) {
      expect(one).toMatchObject({
        node: 'ryzen',
        address: '192.168.1.101',
        text: expect.stringMatching(/./),
      });
      expect(Object.keys(one)).toEqual([
        'time',
        'level',
        'node',
        'address',
        'kind',
        'source',
        'message',
        'rest',
        'text',
        'namespace',
        'pod',
        'container',
        'fields',
      ]);
      expect(new Date(one.time).toISOString()).toBe(one.time);
    }
    expect(left(lab)).toEqual([]);
  });

  it("prints the other nodes' logs if one is down, and reports it on stderr", async () => {
    const lab = await openLabWithKubernetes({ faults: ['node-down:m1mac'] });
    const { exitCode, stdout, stderr } = await lab.run('logs', '-s', 'kubelet', '--tail', '5');
    expect(exitCode).toBe(1);
    expect(linesOf(stdout)).toHaveLength(10);
    expect(stderr).toBe('talos-tui: m1mac kubelet: dial tcp 192.168.1.103:50000: connect: no route to host\n');
  });

  it('uses the next endpoint if one is dead', async () => {
    const lab = await openLabWithKubernetes({ faults: ['endpoint-dead:ryzen'] });
    const { exitCode, stdout, stderr } = await lab.run('logs', '-s', 'kubelet', '--tail', '5');
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
    expect(linesOf(stdout)).toHaveLength(15);
  });

  it('prints only an error and exits with 2 if the certificate has expired', async () => {
    const lab = openLab({ faults: ['certificate-expired'] });
    const { exitCode, stdout, stderr } = await lab.run('logs', '-s', 'kubelet');
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
    expect(stderr).toContain('expired certificate');
    expect(stderr).toContain('→ create a new talosconfig');
  });

  it('continues after a line that stalls talosctl', async () => {
    const lab = openLab({ faults: ['log-stall:ryzen'], scenario: { hasVaryingLoad: true } });
    const { exitCode, stdout, stderr } = await lab.run('logs', 'ryzen', 'intel', '-s', 'kubelet');
    expect(exitCode).toBe(1);
    // What stalled it is known only if the node answers other questions quickly meanwhile.
    expect(stderr).toMatch(/ryzen kubelet: (a line of 64 KiB or more stalled talosctl|talosctl stalled)/);
    expect(stdout).toContain('ryzen kubelet: ');
    expect(left(lab)).toEqual([]);
  });

  it('supports --until and a comma-separated node list', async () => {
    const lab = openLab();
    const args = ['--since', '-2h', '--until', '30min', '-s', 'etcd', '--json'];
    const { exitCode, stdout, stderr } = await lab.run('logs', 'ryzen,intel', ...args);
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
    const times = linesOf(stdout).map((line) => Date.parse(JSON.parse(line).time));
    expect(times.length).toBeGreaterThan(10);
    expect(Math.max(...times)).toBeLessThan(Date.now() - 1_750_000);
  });

  it('never prints control characters from a log', async () => {
    const lab = openLab({ faults: ['garbage'], scenario: { hasVaryingLoad: true } });
    const running = start(lab, 'logs', '--json', '-f', '-s', 'apid,etcd', '--dmesg', '--tail', '100');
    await until(() =>
      ['osc title', 'rtl override', 'alt screen', 'invalid'].every((one) => running.stdout().includes(one)),
    );
    running.child.kill('SIGTERM');
    await running.ended();
    const plain = await lab.run('logs', '-s', 'apid,etcd', '--dmesg', '--tail', '200');
    for (const text of [running.stdout(), running.stderr(), plain.stdout, plain.stderr]) {
      expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/);
    }
    expect(plain.stdout).toContain('日本語');
  });
});

it('logs --previous prints the last lines before the reboot', async () => {
  const { stdout, exitCode } = await openLab().run('logs', 'intel', '--previous', '--tail', '4');
  expect(exitCode).toBe(0);
  expect(linesOf(stdout)).toHaveLength(4);
  expect(linesOf(stdout)[0]).toContain('reboot via API received');
});

describe('talos-tui logs fails with an explanation', () => {
  const lab = () => openLab();

  it.each([
    [['logs'], 'choose what to print: --service NAME, --dmesg, --events or --container ID; the services are apid, '],
    [['logs', 'moon', '-s', 'etcd'], 'no node "moon"; nodes: ryzen (192.168.1.101), intel (192.168.1.102), '],
    [['logs', '-k', 'nonsense'], 'no container matches "nonsense"; the closest matches are '],
    [['logs', 'kubelet', '--dmesg'], 'no node "kubelet"; kubelet is a service: -s kubelet\n'],
    [['logs', '-s', 'etcd', '--grep', '('], '--grep: invalid regular expression: missing closing )'],
  ])('for the arguments %j', async (args, message) => {
    const one = lab();
    const { exitCode, stdout, stderr } = await one.run(...args);
    expect({ exitCode, stdout }).toEqual({ exitCode: 64, stdout: '' });
    expect(stderr).toContain(`talos-tui: ${message}`);
    expect(left(one)).toEqual([]);
  });

  it('for a service that no node has', async () => {
    const { exitCode, stdout, stderr } = await (await openLabWithKubernetes()).run('logs', '-s', 'nonsense');
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
    expect(stderr).toBe('talos-tui: no node has a log "nonsense"; for Kubernetes containers: -k nonsense\n');
    const near = await (await openLabWithKubernetes()).run('logs', '-s', 'etdc');
    expect(near).toMatchObject({
      exitCode: 2,
      stderr: 'talos-tui: no node has a log "etdc": did you mean etcd?\n',
    });
  });

  it('without a talosconfig or without talosctl', async () => {
    const none = await runProgram(openSandbox(), ['logs', '-s', 'etcd']);
    expect(none).toMatchObject({ exitCode: 64, stdout: '' });
    expect(none.stderr).toContain('No talosconfig was found.');
    const lacking = await lab().run('logs', '-s', 'etcd', '--talosctl', '/nowhere/talosctl');
    expect(lacking).toMatchObject({ exitCode: 2, stdout: '' });
    expect(lacking.stderr).toContain('talosctl was not found: /nowhere/talosctl');
  });
});

describe('talos-tui logs -f', () => {
  it('prints past lines in time order, then new ones until Ctrl+C', async () => {
    const lab = await openLabWithKubernetes({ scenario: { hasVaryingLoad: true } });
    const running = start(lab, 'logs', '-s', 'kubelet', '-f', '--tail', '20');
    const count = (): number => linesOf(running.stdout()).length;
    await until(() => count() >= 60);
    const past = linesOf(running.stdout()).slice(0, 60);
    const times = past.map((line) => /kubelet: .\d{4} (\S+)/.exec(line)?.[1] ?? '');
    expect(times).not.toContain('');
    // A day may end in between.
    const first = times.indexOf(times.toSorted()[0] ?? '');
    expect([...times.slice(first), ...times.slice(0, first)]).toEqual(times.toSorted());
    await until(() => count() >= 64);
    running.child.kill('SIGINT');
    expect(await running.ended()).toEqual({ exitCode: 130, signal: null });
    const all = linesOf(running.stdout());
    expect(all).toEqual([...new Set(all)]);
    expect(running.stderr()).toBe('');
    expect(left(lab)).toEqual([]);
  });

  it('resumes without a gap after a node was down, and reports the interruption', async () => {
    const lab = openLab({ scenario: { hasVaryingLoad: true } });
    const running = start(lab, 'logs', 'm1mac', '-s', 'kubelet', '-f', '--tail', '5');
    await until(() => linesOf(running.stdout()).length >= 5);
    lab.fault('node-down:m1mac');
    await until(() => running.stderr().includes('no response from 192.168.1.103; trying again'));
    lab.practice.clearFaults();
    await until(() => running.stderr().includes('no lines missing'));
    const before = linesOf(running.stdout()).length;
    await until(() => linesOf(running.stdout()).length > before);
    running.child.kill('SIGTERM');
    expect(await running.ended()).toEqual({ exitCode: 143, signal: null });
    const all = linesOf(running.stdout());
    expect(all).toEqual([...new Set(all)]);
    expect(running.stderr()).toMatch(/^talos-tui: m1mac kubelet: interrupted; no lines missing \(.* to .*\)$/m);
    expect(left(lab)).toEqual([]);
  });

  it('continues across a reboot, and reports it on stderr', async () => {
    const lab = openLab({ scenario: { hasVaryingLoad: true } });
    const running = start(lab, 'logs', 'm1mac', 'intel', '-s', 'machined', '--dmesg', '-f', '--tail', '5');
    await until(() => linesOf(running.stdout()).length >= 20);
    const reboot = rebootOf(lab, '192.168.1.103');
    reboot.goesAway();
    await until(() => running.stderr().includes('no response from 192.168.1.103; trying again'));
    reboot.isBack();
    await until(() => /m1mac machined: m1mac rebooted/.test(running.stderr()));
    running.child.kill('SIGINT');
    expect(await running.ended()).toEqual({ exitCode: 130, signal: null });
    expect(running.stdout()).not.toContain('m1mac rebooted');
  });

  it('exits quietly when the output pipe is closed', async () => {
    const lab = openLab({ faults: ['log-flood:ryzen'] });
    const running = start(lab, 'logs', 'ryzen', '-s', 'kubelet', '-f');
    await until(() => running.stdout() !== '');
    running.child.stdout?.destroy();
    expect(await running.ended()).toEqual({ exitCode: 0, signal: null });
    expect(running.stderr()).toBe('');
    expect(left(lab)).toEqual([]);
  });
});

describe('the output of logs in a terminal', () => {
  const size = { columns: 200, rows: 50 };

  it('has columns, and colours if they are allowed', async () => {
    const lab = await openLabWithKubernetes();
    const args = ['logs', '-s', 'kubelet', '--tail', '1'];
    const terminal = lab.view({ args, ...size });
    const plain = lab.view({ args, ...size, environment: { NO_COLOR: '1' } });
    const dumb = lab.view({ args, ...size, environment: { TERM: 'dumb' } });
    const raw = lab.view({ args: [...args, '--raw'], ...size });
    for (const one of [terminal, plain, dumb, raw]) expect(await one.waitForExit()).toMatchObject({ exitCode: 0 });
    // Time, level, whose it is, and what it says: of the same form whatever the log.
    const columns = /^(?:\d\d:\d\d:\d\d\.\d{3}| \d\d-\d\d \d\d:\d\d) [IWE] (?:ryzen|intel|m1mac) +\S/m;
    for (const one of [terminal, plain, dumb]) expect(one.text()).toMatch(columns);
    expect(terminal.raw()).toMatch(/\u001b\[\d+mryzen\u001b\[39m /);
    expect(raw.raw()).toMatch(/\u001b\[\d+mryzen kubelet:\u001b\[39m /);
    const piped = (await lab.run(...args)).stdout;
    for (const text of [plain.raw(), dumb.raw(), piped]) expect(text).not.toContain('\u001b');
    for (const text of [raw.text(), piped]) expect(text).toMatch(/^ryzen kubelet: [IWE]\d{4} /m);
  });

  it('ends with Ctrl+C', async () => {
    const lab = openLab({ scenario: { hasVaryingLoad: true } });
    const terminal = lab.view({ args: ['logs', '-s', 'kubelet', '-f', '--tail', '2'], ...size });
    await terminal.waitFor(/ [IWE] ryzen +\S/);
    terminal.write('\u0003');
    expect(await terminal.waitForExit()).toEqual({ exitCode: 130, signal: 0 });
    expect(terminal.raw()).not.toContain('\u001b[?');
    expect(left(lab)).toEqual([]);
  });
});

it.each([
  ['-k', 'coredns'],
  ['-l', 'app=shop'],
])('says what to type if -n names a namespace, as for kubectl, after %s %s', async (flag, value) => {
  const { exitCode, stderr } = await openLab().run('logs', flag, value, '-n', 'apps');
  expect(stderr).toContain('type -k ns/apps instead of -n apps');
  expect(exitCode).toBe(64);
});

it.each([
  ['is down', ['--demo', '--fault', 'node-down:ryzen']],
  [
    'is down, like all others',
    ['--demo', ...['ryzen', 'intel', 'm1mac'].flatMap((name) => ['--fault', `node-down:${name}`])],
  ],
])('does not take a node for a namespace if it %s', async (_, demo) => {
  const { stderr } = await runProgram(openSandbox(), [...demo, 'logs', '-k', 'coredns', '-n', 'ryzen']);
  expect(stderr).toContain('ryzen: its containers could not be read');
  expect(stderr).not.toContain('ns/ryzen');
});

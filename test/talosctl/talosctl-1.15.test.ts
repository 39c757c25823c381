import { spawn } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { createRemoteRunner } from '../../source/jump/remote-runner.ts';
import { workerCommand } from '../../source/jump/scripts.ts';
import { SessionPool } from '../../source/jump/session-pool.ts';
import { createTalosClient } from '../../source/talosctl/client.ts';
import { parseErrorReport } from '../../source/talosctl/failures.ts';
import { parseResourceTable } from '../../source/talosctl/parse/any-resource.ts';
import { createEventLineParser } from '../../source/talosctl/parse/events.ts';
import { parseFolderListing } from '../../source/talosctl/parse/files.ts';
import { unescapeCell } from '../../source/talosctl/parse/table.ts';
import { type OutputParser, parseServices } from '../../source/talosctl/parsers.ts';
import { createProcessRunner } from '../../source/talosctl/process-runner.ts';
import { withNamespaceFlagSupport } from '../../source/talosctl/program-version.ts';
import { tabReadings } from '../../source/talosctl/readings/tabs.ts';
import { answer, expectCalls } from '../helpers/fake-runner.ts';

/* No recording has unprintable characters in a table: siderolabs/talos, cmd/talosctl/pkg/talos/safeout. */

const node = '192.168.1.101';
const now = Date.parse('2026-12-21T05:00:00Z');
const call = { endpoint: node, nodes: [node], timeoutMs: 5000 };

describe('a cell with unprintable characters escaped by talosctl 1.15', () => {
  it.each([
    [String.raw`a\x09b\x0ac`, 'a\tb\nc'],
    [String.raw`\x1b[31mred\x1b[0m`, '\x1b[31mred\x1b[0m'],
    [String.raw`\u202eevil\U000e0041`, '\u202eevil\u{e0041}'],
    [String.raw`caf\xe9`, 'caf\ufffd'],
    // Text of the node: nothing that can be printed is escaped.
    [String.raw`dev-disk-by\x2dlabel C:\users`, String.raw`dev-disk-by\x2dlabel C:\users`],
  ])('%s is unescaped to what the node sent', (cell, sent) => {
    expect(unescapeCell(cell)).toBe(sent);
  });

  const read = <T>(parse: OutputParser<T>, text: string) => parse(text, [node], () => true, now).values.get(node);

  it('is parsed like the unescaped text in tables', () => {
    const services = (message: string) =>
      `NODE            SERVICE   STATE     HEALTH   LAST CHANGE   LAST EVENT\n${node}   etcd      Running   Fail     3s ago        ${message}\n`;
    expect(read(parseServices, services('2 errors:\\x0a\\x09* \\x1b[31mno leader'))).toEqual(
      read(parseServices, services('2 errors:\n\t* \x1b[31mno leader')),
    );
    const table = `NODE            NAMESPACE   TYPE   ID           VERSION\n${node}   k8s         Pod    a\\x1b[2Jb    1\n`;
    expect(read(parseResourceTable, table)?.rows).toEqual([['k8s', 'Pod', 'ab', '1']]);
    const folder = (name: string) =>
      `NODE            MODE         UID   GID   SIZE(B)   LASTMOD           NAME\n${node}   -rw-r--r--   0     0     3         Dec 18 01:33:30   ${name}\n`;
    expect(read(parseFolderListing, folder('a\\x0ab'))).toEqual(read(parseFolderListing, folder('a\nb')));
  });

  it('is parsed like the unescaped text in events', () => {
    const events = (message: string) =>
      createEventLineParser()
        .push(
          `${node}   dckakcir7svs73eqgm7g   talos/runtime/machine.ServiceStateEvent\n                 etcd      FAILED: ${message}`.split(
            '\n',
          ),
        )
        .map((event) => event.message);
    expect(events('a\\x1b[0m\\x0ab')).toEqual(events('a\x1b[0m\nb'));
    const { parse } = tabReadings.serviceEvents.reader(['etcd']);
    const ofService = (message: string) =>
      read(parse, `NODE     ${node}\nEVENTS   [Failed]: ${message} (3s ago)\n`)?.map((event) => event.message);
    expect(ofService('a\\x0ab')).toEqual(ofService('a\nb'));
  });
});

describe('talosctl runs with TALOSCTL_RAW_OUTPUT=true', () => {
  const environment = ['sh', '-c', 'echo $TALOSCTL_RAW_OUTPUT'];

  it('locally', async () => {
    const program = {
      file: process.execPath,
      leadingArguments: ['-e', 'console.log(process.env.TALOSCTL_RAW_OUTPUT)', '--'],
      environment: {},
    };
    const runner = createProcessRunner(program, { talosconfig: 'talosconfig', context: 'homelab' });
    expect((await runner.run({ ...call, command: ['logs', 'etcd'] })).stdout).toBe('true\n');
  });

  it('on a jump host', async () => {
    const workers = new SessionPool(() => spawn('sh', ['-c', workerCommand], { detached: true }), {
      status: () => 'refused',
      attempt: async () => {},
      allow() {},
    });
    const runner = createRemoteRunner(workers, ({ command }) => command);
    expect((await runner.run({ ...call, command: environment })).stdout).toBe('true\n');
    workers.clear('close');
  });
});

describe('Kubernetes containers', () => {
  const asked = (words: string) => `${words} -n ${node} -e ${node}`;
  const version = (tag: string) =>
    ['version --client -n  -e null', answer({ stdout: `Client:\n\tTag:         ${tag}\n` })] as const;
  const commands = ['containers -k', 'logs -k kube-system/a:b --tail 3', 'stats -k', 'logs etcd'];

  it.each(['v1.6.4', 'v1.13.14', 'v1.14.0-rc.1'])('are selected with -k for talosctl %s', async (tag) => {
    const runner = expectCalls([version(tag), ...commands.map((words) => [asked(words), answer({})] as const)]);
    const named = withNamespaceFlagSupport(runner);
    for (const words of commands) await named.run({ ...call, command: words.split(' ') });
    runner.verify();
  });

  it.each(['v1.14.0', 'v1.15.0', 'v1.16.2'])('are selected with --namespace cri for talosctl %s', async (tag) => {
    const runner = expectCalls([
      version(tag),
      ...commands.map((words) => [asked(words.replace('-k', '--namespace cri')), answer({})] as const),
    ]);
    const named = withNamespaceFlagSupport(runner);
    for (const words of commands) await named.run({ ...call, command: words.split(' ') });
    runner.verify();
  });

  it('are selected with --namespace cri in client reads with talosctl 1.15', async () => {
    const runner = expectCalls([version('v1.15.0'), [asked('containers --namespace cri'), answer({})]]);
    await createTalosClient(runner).read({ reading: 'pods', args: [] }, [node], call);
    runner.verify();
  });

  it('are selected with -k for an unknown version, and the deprecation warning is ignored', async () => {
    const runner = expectCalls([version('dev'), [asked('stats -k'), answer({})]]);
    await withNamespaceFlagSupport(runner).run({ ...call, command: ['stats', '-k'] });
    runner.verify();
    const warning = 'Flag --kubernetes has been deprecated, use --namespace cri instead\n';
    expect(parseErrorReport(warning)).toMatchObject({ unnamed: [], byNode: new Map() });
  });
});

it('suggests a matching talosctl if Talos before 1.13 lacks the image service', () => {
  const refused = `error from node ${node}: rpc error: code = Unimplemented desc = unknown service machine.ImageService\n`;
  const failure = parseErrorReport(refused).byNode.get(node);
  expect(failure).toMatchObject({ kind: 'unimplemented', connection: false });
  expect(failure?.hint).toContain('too old or too new for this talosctl: set one that matches');
});

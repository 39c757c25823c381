import { describe, expect, it } from 'vitest';
import { allCommands, readArguments } from '../../source/commands/all.ts';
import { sharedOptions } from '../../source/commands/options.ts';
import { liveViewCommand } from '../../source/commands/view/command.ts';
import { AppError } from '../../source/text/errors.ts';

const programOf = (...argv: readonly string[]) => readArguments(argv).program;
const requestOf = (...argv: readonly string[]) => readArguments(argv).request;

describe('the command line', () => {
  it('opens the live view when there are no arguments', () => {
    expect(readArguments([]).command).toBe(liveViewCommand);
    expect(programOf()).toMatchObject({
      once: false,
      json: false,
      demo: null,
      faults: [],
    });
  });

  it('takes nodes and endpoints as talosctl does', () => {
    const { flags } = programOf('-n', 'a,b', '-n', 'c', '--endpoints=e, f');
    expect(flags.nodes).toEqual(['a', 'b', 'c']);
    expect(flags.endpoints).toEqual(['e', 'f']);
  });

  it('lists the versions of the nodes if the word version comes with --nodes', () => {
    for (const line of ['--nodes a version', 'version -n a'])
      expect(readArguments(line.split(' '))).toEqual(readArguments(['nodes', '-n', 'a']));
    for (const line of ['version', '--version', '--version -n a', 'version -e a'])
      expect(readArguments(line.split(' ')).infoRequest).toBe('version');
  });

  it('treats --json as implying --once', () => {
    expect(programOf('--json')).toMatchObject({ once: true, json: true });
    expect(programOf('--once')).toMatchObject({ once: true, json: false });
  });

  it('accepts repeated --fault options with --demo', () => {
    expect(programOf('--demo', '--fault', 'a', '--fault', 'b:c').faults).toEqual(['a', 'b:c']);
  });

  it('parses the nodes, services and filters of logs', () => {
    const { request, program } = readArguments([
      ...['logs', 'ryzen,m1mac', '-s', 'etcd,kubelet', 'intel', '-s', 'apid', '--dmesg', '-k', 'a/b'],
      ...['--grep', 'x', '--level', 'warn', '--since', '10m', '--until', '-5m', '--tail', '5', '-f'],
      ...['--raw', '--json'],
    ]);
    expect(request).toEqual({
      nodes: ['ryzen', 'm1mac', 'intel'],
      services: ['etcd', 'kubelet', 'apid'],
      containers: ['a/b'],
      kernel: true,
      previous: false,
      events: false,
      grep: 'x',
      level: 'warn',
      since: '10m',
      until: '-5m',
      tail: '5',
      follow: true,
      raw: true,
      patterns: false,
      sort: null,
      newSince: null,
    });
    expect(program.json).toBe(true);
  });

  it.each([
    ['kubelet -n ryzen', [], ['kubelet']],
    ['anything -n ryzen', [], ['anything']],
    ['ryzen etcd,ext-tailscale intel', ['ryzen', 'intel'], ['etcd', 'ext-tailscale']],
    ['etcd -s kubelet', ['etcd'], ['kubelet']],
    ['ryzen', ['ryzen'], []],
  ])('logs %s distinguishes nodes from services', (line, nodes, services) => {
    expect(requestOf('logs', ...line.split(' '))).toMatchObject({ nodes, services });
  });

  it('parses the target, nodes and options of upgrade', () => {
    const { request, program } = readArguments([
      ...['upgrade', '--to', '1.13', '--image', 'a/b:v1.13.9', '-n', 'ryzen,intel', '--nodes', 'm1mac'],
      ...['--leave-out', 'intel', '--leave-out=a, b', '--canary', 'ryzen', '--order', 'workers-first'],
      ...['--dry-run', '--json', '-e', 'x'],
    ]);
    expect(request).toEqual({
      to: '1.13',
      image: 'a/b:v1.13.9',
      nodes: ['ryzen', 'intel', 'm1mac'],
      leaveOut: ['intel', 'a', 'b'],
      canary: 'ryzen',
      order: 'workers-first',
      dryRun: true,
      plain: false,
    });
    expect(program.json).toBe(true);
    // The checks cover the whole cluster.
    expect(program.flags).toMatchObject({ nodes: undefined, endpoints: ['x'] });
    expect(requestOf('upgrade')).toEqual({
      to: null,
      image: null,
      nodes: [],
      leaveOut: [],
      canary: null,
      order: null,
      dryRun: false,
      plain: false,
    });
    expect(requestOf('upgrade', '--plain')).toMatchObject({ plain: true });
  });

  it.each([
    [
      ['nodes', 'ryzen,intel'],
      ['ryzen', 'intel'],
    ],
    [['health'], { talosOnly: false, metrics: false }],
    [['health', '--talos', '--json'], { talosOnly: true, metrics: false }],
    [['health', '--metrics'], { talosOnly: false, metrics: true }],
    [['services'], { nodes: [] }],
    [['services', 'ryzen,m1mac', 'intel'], { nodes: ['ryzen', 'm1mac', 'intel'] }],
    [['etcd', 'snapshot', 'a b.db'], { snapshot: { path: 'a b.db', keep: null, recipients: [] } }],
    [['kubeconfig'], { path: null, merge: false, print: false, force: false, contextName: null }],
    [
      ['kubeconfig', 'x.yaml', '--merge', '--force', '--context-name', 'home'],
      { path: 'x.yaml', merge: true, print: false, force: true, contextName: 'home' },
    ],
    [['kubeconfig', '--print'], { path: null, merge: false, print: true, force: false, contextName: null }],
    [['support'], { nodes: [], file: null, encrypts: true }],
    [['support', 'ryzen', 'intel', '-O', 'x.zip'], { nodes: ['ryzen', 'intel'], file: 'x.zip', encrypts: true }],
    [['support', '--no-encryption'], { nodes: [], file: null, encrypts: false }],
  ])('%j is read as %j', (argv, request) => {
    expect(readArguments(argv).command.name).toBe(argv[0]);
    expect(requestOf(...argv)).toEqual(request);
  });

  it('takes times that begin with a minus', () => {
    expect(requestOf('logs', '--since', '-10m', '--until=-5m')).toMatchObject({
      since: '-10m',
      until: '-5m',
    });
    expect(requestOf('logs', '--', '--since', '-10m')).toMatchObject({ nodes: ['--since', '-10m'] });
  });

  it.each([
    [['--demo'], 'homelab'],
    [['--demo', '--json'], 'homelab'],
    [['--demo=homelab'], 'homelab'],
    [['--demo=fleet', '--fault', 'half'], 'fleet'],
    [['--demo=aged'], 'aged'],
  ])('%j selects a practice cluster', (argv, demo) => {
    expect(programOf(...argv).demo).toBe(demo);
  });

  it.each([
    [['trust'], 'trust', null],
    [['nodes', '--once'], 'nodes', null],
    [['logs', '--help'], 'logs', 'help'],
    [['upgrade', '--to', '1.13', '--help'], 'upgrade', 'help'],
    [['--help'], 'view', 'help'],
    [['-v'], 'view', 'version'],
    [['-h', 'nonsense'], 'view', 'help'],
  ])('%j selects the command %s (help or version request: %s)', (argv, name, infoRequest) => {
    expect(readArguments(argv)).toMatchObject({ command: { name }, infoRequest });
  });

  it.each([
    [['--folder', 'talos'], 'talos'],
    [['trust', '--folder'], ''],
    [['--folder', '--json', 'trust'], ''],
  ])('%j sets the folder to %j (empty means the configured one)', (argv, folder) => {
    expect(programOf(...argv).flags.folder).toBe(folder);
  });

  it.each(['mine.json', './mine', '/tmp/mine', '~/mine.json'])(
    '--demo=%s is read as the path of a snapshot',
    (snapshot) => {
      expect(programOf(`--demo=${snapshot}`).demo).toEqual({ snapshot });
    },
  );

  it.each([
    [['--nonsense'], /^unknown option --nonsense$/],
    [['logs', '--untl', '1h'], 'unknown option --untl: did you mean --until?'],
    [['logs', '-g', 'warn'], 'unknown option -g: did you mean --grep?'],
    [['-t'], 'unknown option -t: did you mean --talosconfig or --talosctl?'],
    [['--__proto__=x'], 'unknown option --__proto__'],
    [['--no\u001b[31mrd'], 'unknown option --nord'],
    [['--context'], '--context needs a value'],
    [['--context', '-f'], '--context needs a value; if it starts with -, write --context=-f'],
    [['logs', '--since', '-f'], '--since needs a value'],
    [['--json=yes'], '--json does not take a value'],
    [['node'], 'unknown command "node"'],
    [['--jump-mode', 'here'], '--jump-mode takes auto, remote, forward'],
    [['health', 'ryzen'], 'health does not take "ryzen", because it checks the whole cluster'],
    [['services', '--once'], '--once does not work with services: it always prints once and exits'],
    [['services', '--talos'], '--talos works only with the command health'],
    [['--force'], '--force works only with the command kubeconfig'],
    [['logs', '--no-encryption'], '--no-encryption works only with the command support'],
    [['disks', '-O', 'x'], '--output works only with the command support'],
    [['etcd', '-s', 'etcd'], '--service works only with the command logs'],
    [['kubeconfig', 'a', 'b'], 'kubeconfig does not take "b": it takes one path'],
    [['kubeconfig', 'a', '--print'], '--print writes no file'],
    [['kubeconfig', '--print', '--force'], '--print writes no file'],
    [['kubeconfig', ''], 'an argument of kubeconfig is empty'],
    [['kubeconfig', '--context-name='], '--context-name is empty'],
    [['kubeconfig', '--print', '--context-name', 'a\tb'], '--context-name: names cannot contain invisible'],
    [['support', '--output='], '--output is empty'],
    [['trust', 'me'], 'trust does not take "me"'],
    [['--fault', 'node-down'], '--fault works only with --demo'],
    [['-s', 'etcd'], '--service works only with the command logs'],
    [['trust', '--grep', 'x'], '--grep works only with the command logs'],
    [['--once', '-f'], '--follow works only with the command logs'],
    [['upgrade', '-s', 'etcd'], '--service works only with the command logs'],
    [['--to', 'v1.13.9'], '--to works only with the command upgrade'],
    [
      ['logs', '--dry-run'],
      '--dry-run works only with the command apply, convert, etcd, upgrade, upgrade-k8s, extensions, reboot, restart, cordon, drain, uncordon, fix or replace',
    ],
    [['upgrade', 'v1.13.9'], 'upgrade does not take "v1.13.9"; give the version with --to'],
    [['upgrade', '--to', 'v1.13.9', '--json'], '--json works only with --dry-run'],
    [
      ['nodes', '--plain'],
      '--plain works only without a command, or with the command apply, upgrade, upgrade-k8s or extensions',
    ],
    [['--plain', '--json'], '--plain does not work with --json'],
    [['upgrade', '--plain', '--dry-run'], '--plain does not work with --dry-run'],
    [['upgrade', '--once'], '--once does not work with upgrade'],
    [['upgrade', '--order', 'random'], 'unknown order "random"; use controlplanes-first or workers-first'],
    [['upgrade', '--to'], '--to needs a value'],
    [['--fps', '0'], '--fps takes a number from 0.1 to 30, not "0"'],
    [['--fps', '31'], '--fps takes a number from 0.1 to 30'],
    [['--fps', 'fast'], '--fps takes a number from 0.1 to 30'],
    [
      ['--demo=moon'],
      'unknown practice cluster "moon"; use homelab, storage, pools, fleet, aged, bare, 1.14, 1.15 or FILE.json',
    ],
    [
      ['--demo=moon'],
      'unknown practice cluster "moon"; use homelab, storage, pools, fleet, aged, bare, 1.14, 1.15 or FILE.json',
    ],
    [['--demo', 'moon'], 'unknown command "moon"'],
    [['\u001b[31mx'], 'unknown command "x"'],
  ])('%j is a usage error', (argv, message) => {
    expect(() => readArguments(argv)).toThrow(AppError);
    expect(() => readArguments(argv)).toThrow(message);
  });

  it.each([
    [[], 2],
    [['--fps', '0.1'], 0.1],
    [['--fps=30'], 30],
  ])('%j sets the frame rate limit', (argv, expected) => {
    expect(programOf(...argv).framesPerSecond).toBe(expected);
  });
});

it.each([true, false])('upgrade-k8s drains only with --drain: %s', (drain) => {
  expect(readArguments(['upgrade-k8s', '--to', '1.35', ...(drain ? ['--drain'] : [])]).request).toMatchObject({
    upgrade: { drain },
  });
});

describe('empty input, as from an unset shell variable,', () => {
  const options = allCommands.flatMap((command) =>
    Object.entries({ ...sharedOptions, ...command.options })
      .filter(([name, { type }]) => type === 'string' && name !== 'grep' && name !== 'demo')
      .map(([name]) => [command.name, name] as const),
  );

  it.each(['', ' '])('is an error as the value %j of any option of any command', (value) => {
    for (const [command, name] of options)
      expect(() => readArguments([command, `--${name}`, value])).toThrow(`--${name} is empty`);
  });

  it('is an error as an argument of any command', () => {
    for (const { name } of allCommands.filter((command) => command.name !== 'completion'))
      expect(() => readArguments([name, ''])).toThrow(`an argument of ${name} is empty`);
  });

  it.each([
    ['services -n ,', '--nodes has an empty entry'],
    ['apply -n ryzen,', '--nodes has an empty entry'],
    ['upgrade --leave-out ryzen,,intel', '--leave-out has an empty entry'],
    ['upgrade -l pool=gpu,', '--selector has an empty entry'],
    ['--context ,prod', '--context has an empty entry'],
    ['nodes -e ,', '--endpoints has an empty entry'],
    ['apply ,', "a node's name is empty"],
    ['logs ryzen, -s kubelet', "a node's name is empty"],
    ['convert --verify ,', "a node's name is empty"],
    ['apply --folder', '--folder needs a value'],
    ['drift --folder --json', '--folder needs a value'],
  ])('is an error in %s', (line, message) => {
    expect(() => readArguments(line.split(' '))).toThrow(message);
  });

  it.each([
    [['logs', '--all', '--grep', '']],
    [['logs', '--all', '--grep', 'a,']],
    [['nodes', '-l', 'pool in (gpu,)']],
    [['nodes', '-l', 'pool=']],
    [['completion', 'line', '--', 'nodes', '']],
  ])('is not what %j has', (argv) => {
    expect(() => readArguments(argv)).not.toThrow();
  });
});

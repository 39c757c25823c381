import { describe, expect, it } from 'vitest';
import { recordedLab, withoutSandboxService } from '../helpers/recorded-lab.ts';
import { asksEachNode, readRecordings, recordedScenarios, recordedVersions } from '../helpers/recordings.ts';
import { simulate } from '../helpers/simulate.ts';

/** Streams, which stream-conformance.test.ts looks at, and commands that the practice cluster does not have. */
const notHere = /^(logs|dmesg|events|read \/proc\/uptime|bootstrap|kubeconfig|support)\b|--watch|^reboot .*--progress/;

/**
 * What upgrade-conformance.test.ts looks at, for it takes time, bare-conformance.test.ts and generate.test.ts, for there is no
 * cluster, and apply-conformance.test.ts, for it needs files. The practice cluster does not have all types of resources in
 * `derived`. `readings` and `validate` are for the parsers alone.
 */
const elsewhere = /^(upgrade-|power$|maintenance$|generate$|deploy$|derived$|apply$|readings$|validate$)/;

/** From 1.14 on: these machines had other values than the practice cluster, and more types of resources. */
const ofOtherMachines = [
  'healthy/containers --namespace',
  'healthy/get addresses',
  'healthy/get discoveredvolumes',
  'healthy/get links',
  'healthy/get machineconfig',
  'healthy/get rd',
  'healthy/get routes',
  'healthy/get nodestatus',
  'degraded/get nodestatus',
  'healthy/get resolvers',
  'healthy/get staticpodstatus',
  'healthy/read /nosuch',
  'healthy/stats --namespace',
  'no-quorum/etcd members',
];

/** Where the simulator prints something else than the recording, and why. */
const differences: Readonly<Record<string, string>> = {
  'v1.13.3/fleet-50/version --json': 'the recorder itself failed: its certificate was signed by another authority',
  'v1.13.3/actions/service etcd stop':
    'Talos refuses to stop etcd through its API; what was recorded with let everything be stopped',
  ...Object.fromEntries(
    ['v1.14.9', 'v1.15.0'].flatMap((version) =>
      ofOtherMachines.map((command) => [`${version}/${command}`, 'the recorded machines were others']),
    ),
  ),
  ...Object.fromEntries(
    ['v1.6.4', 'v1.9.5', 'v1.13.3', 'v1.14.9', 'v1.15.0'].map((version) => [
      `${version}/degraded/etcd status -n 192.168.1.101,`,
      'a real member reports the alarms of all (real-etcd-nospace), but each of these only its own',
    ]),
  ),
  'v1.13.3/bootstrap/services':
    'in the recording a kubelet runs that the machine status of the same moment calls not running',
};

/** What must differ from one moment or one machine to the next. Everything else must be equal to the letter. */
const masks: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ/g, 'TIME'],
  // talosctl may fail to write before it reads why the node has closed the connection.
  [
    /write tcp .*: write: (broken pipe|connection reset by peer)$|connection error: .*expired certificate"$/gm,
    'REFUSED',
  ],
  // talosctl skips this line if the refusal comes first.
  [/^"[\d.]+": waiting for actor ID\n(?=.*PermissionDenied)/gm, ''],
  // The CPU time and the memory of a process, and the size of every image.
  [/^([\d.]+ +\d+ +[SR] +\d+ +)\d+\.00( +[\d.]+ [MG]B +)\d+ MB/gm, '$1CPU$2MEMORY'],
  [/(sha256:\w{64} +)5[34] MB/g, '$1SIZE'],
  // The times of `time`, with the padding behind them.
  [/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+ \+0000 UTC */g, 'TIME '],
  // Ages, with the padding behind them.
  [/(\d+h)?(\d+m)?\d+s ago +/g, 'AGE ago '],
  [/(\d+h)?(\d+m)?\d+s ago\)/g, 'AGE ago)'],
  // The raft index, the term, and the applied index of `etcd status`.
  [/\d{7} {6}\d {11}\d{7}/g, 'RAFT'],
  // USED, FREE and AVAILABLE of `memory`; the other columns are fixed shares.
  [/^([\d.]+ +\d+ +)\d+( +)\d+( +\d+ +\d+ +\d+ +)\d+$/gm, '$1N$2N$3N'],
  // The recorder's machines made up a crashed kubelet; the practice cluster has that of Talos (real-faults.test.ts).
  [
    /Failed: Service runner\[\w+\] exited with error|Error running Containerd\(\w+\), going to restart forever/g,
    'CRASHED',
  ],
  [/\[(?:Failed|Waiting)\](?=:? CRASHED)/g, '[STATE]'],
  [/(?:Failed +\?|Waiting +Fail) +(?=AGE ago CRASHED)/g, 'STATE '],
  [/^STATE +(?:Failed\nHEALTH +\?|Waiting\nHEALTH +Fail\nLAST HEALTH MESSAGE .*)$/gm, 'STATE'],
  // The label of a health message widens the first column.
  [/^(NODE|ID|EVENTS|) +(?=[\d.]+$|kubelet$|\[\w+\]: )/gm, '$1 '],
  // A process id of its own for every start.
  [/(Started task \w+ \(PID )\d+/g, '$1N'],
  // The load of a moment.
  [/^\d+\.\d\d \d+\.\d\d \d+\.\d\d (?=\d+\/)/g, 'LOAD '],
  // A boot's own id.
  [/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/gm, 'UUID'],
  // The text of a machine configuration, which is Talos' own with comments and secrets.
  [/^spec: "version: v1alpha1 .*"$/gm, 'spec: CONFIGURATION'],
  // The hash of a container's ID.
  [/:[0-9a-f]{12}(?= )/g, ':HASH'],
  // Readings of cpustat and memorystat, and how many there have been since boot.
  [/("type": "(?:CPU|Memory)Stats\.perf.*\n.*\n +"version": )\d+/g, '$1N'],
  [/("(?:available|cached|used|contextSwitches|processCreated|idle|system|user)": )[\d.]+/g, '$1N'],
  // What a machine is called by its maker.
  [/("(?:serialnumber|uuid)": ")[^"]*/g, '$1ID'],
  // The controller that keeps a resource.
  [/("owner": )(?:null|"[^"]*")/g, '$1OWNER'],
  [/^( {4}owner:).*$/gm, '$1'],
  // Of a build of talosctl.
  [/(\tSHA: +)\S+/g, '$1SHA'],
  [/(\tGo version: +)\S+/g, '$1GO'],
  [/(Certificate expires: .* \(|"certNotAfter": ")[\d-]+/g, '$1DATE'],
  // How often a resource has changed.
  [/^( +"version": )\d+$/gm, '$1N'],
  // What a disk is called by its maker.
  [/("serial": "|1TB {3}|SSD1 {12}|- {25})[0-9A-F]{10}\b/g, '$1SERIAL'],
  [/\beui\.[0-9a-f]{16}\b/g, 'WWID'],
];

/** In ms: longer than any `--wait-timeout` of the recordings. */
const longest = 60_000;

const masked = (text: string) =>
  masks.reduce((so, [pattern, replacement]) => so.replaceAll(pattern, replacement), text);

/** From 1.14 on talosctl prints each node as it answers: nothing depends on the order. */
const inAnyOrder = (version: string, text: string) =>
  asksEachNode(version) ? masked(text).split('\n').toSorted().join('\n') : masked(text);

describe.each(recordedVersions())('the simulated talosctl prints what talosctl %s printed', (version) => {
  const scenarios = recordedScenarios(version)
    .filter((scenario) => !elsewhere.test(scenario))
    .map((scenario) => ({
      scenario,
      recordings: readRecordings(version, scenario).filter(({ argv }) => !notHere.test(argv.join(' '))),
    }));
  describe.each(scenarios.filter(({ recordings }) => recordings.length > 0))(
    'in $scenario',
    ({ scenario, recordings }) => {
      for (const recording of recordings) {
        const command = recording.argv.join(' ');
        const place = `${version}/${scenario}/${command}`;
        const difference = Object.keys(differences).find((start) => place.startsWith(start));
        it(difference ? `not for ${command}: ${differences[difference]}` : command, async () => {
          const lab = recordedLab(version, scenario, recording);
          const later = [{ actions: lab.actions, now: lab.now + longest }];
          const simulated = await simulate(command, {
            ...lab,
            ...(recording.argv[0] === 'health' && { later }),
          });
          const expected = {
            // A black-holed `get` was ended by the recorder before it failed.
            exitCode: recording.exitCode ?? 1,
            stdout: inAnyOrder(version, withoutSandboxService(recording.stdout)),
            stderr: inAnyOrder(version, recording.stderr),
          };
          const actual = {
            exitCode: simulated.exitCode,
            stdout: inAnyOrder(version, simulated.stdout),
            stderr: inAnyOrder(version, simulated.stderr),
          };
          if (difference) expect(actual).not.toEqual(expected);
          else expect(actual).toEqual(expected);
        });
      }
    },
  );
});

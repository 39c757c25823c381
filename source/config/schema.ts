import * as z from 'zod';
import { findingNames } from '../domain/cluster/status/finding-kinds.ts';
import { listCustomKeyErrors, parseKeyName, rebindableActionNames } from './custom-keys.ts';
import {
  addressPattern,
  addressRuleText,
  contextNamePattern,
  contextNameRuleText,
  jumpDestinationPattern,
  jumpModes,
} from './names.ts';

/** `rule` describes the pattern in words, for editors, error messages and the documentation. */
function buildPatternSchema(pattern: RegExp, rule: string) {
  return z.string().regex(pattern).meta({ title: rule });
}

const addressSchema = z.string().trim().regex(addressPattern).meta({ title: addressRuleText });

/** The program and its arguments are run without a shell. */
const commandLineSchema = z
  .array(buildPatternSchema(/^[^\u0000]+$/, 'a string (not empty, no NUL characters)'))
  .min(1)
  .optional();

const pathSchema = buildPatternSchema(/^[^\u0000-\u001f\u007f]{1,4096}$/, 'a path (not empty, no control characters)');

function buildSecondsSchema(min: number, max: number, defaultValue: number, description: string) {
  return z.number().min(min).max(max).default(defaultValue).describe(description);
}

const secondsPerDay = 86_400;

const buildIntervalSchema = (defaultSeconds: number, description: string) =>
  buildSecondsSchema(1, secondsPerDay, defaultSeconds, description);

const talosctlSchema = z.strictObject({
  path: pathSchema.default('talosctl').describe('The talosctl program: a name to find in PATH, or a path.'),
  perMinor: z
    .record(buildPatternSchema(/^[1-9]\d*\.\d+$/, 'a Talos minor version, e.g. "1.12"'), pathSchema)
    .default({})
    .describe('The talosctl to use for each Talos minor version, e.g. {"1.12": "~/bin/talosctl-1.12"}.'),
});

const pollSchema = z.strictObject({
  machineStatus: buildIntervalSchema(
    90,
    'Seconds between refreshes of stage and readiness. A Talos event triggers a refresh at once. If events are unavailable, talos-tui refreshes three times as often.',
  ),
  services: buildIntervalSchema(
    90,
    'Seconds between refreshes of the services. Talos events have the same effect as on `poll.machineStatus`.',
  ),
  kubernetes: buildIntervalSchema(
    30,
    'Seconds between refreshes of the Ready and cordoned state, which has no Talos events.',
  ),
  etcd: buildIntervalSchema(
    30,
    'Seconds between refreshes of etcd status and alarms. Members are refreshed every tenth time, and on changes.',
  ),
  resources: buildIntervalSchema(
    90,
    'Seconds between refreshes of CPU and memory usage. Talos itself updates them every 30 seconds.',
  ),
  inventory: buildIntervalSchema(
    600,
    'Seconds between refreshes of members and Kubernetes versions. A reboot refreshes everything at once.',
  ),
  probeTimeout: buildSecondsSchema(
    1,
    60,
    5,
    'Seconds before a read times out. The timeout grows automatically if nodes are slow.',
  ),
});

const logsSchema = z.strictObject({
  memoryMegabytes: z
    .int()
    .min(1)
    .max(1024)
    .default(16)
    .describe('Memory for the lines of all open logs, in megabytes (10^6 bytes). The oldest lines are dropped first.'),
  tailLines: z.int().min(1).max(100_000).default(500).describe('Earlier lines shown when a log opens.'),
});

const minorVersionSchema = buildPatternSchema(/^[1-9]\d*\.(0|[1-9]\d*)$/, 'a minor version, e.g. "1.13"');

const stableVersionSchema = buildPatternSchema(/^v\d+(\.(0|[1-9]\d*)){2}$/, 'a version, e.g. "v1.36.3"');

const releaseSchema = z
  .strictObject({
    minor: minorVersionSchema.describe('The Talos minor version, e.g. "1.13".'),
    latest: buildPatternSchema(
      /^v\d+(\.(0|[1-9]\d*)){2}(-[0-9A-Za-z.-]+)?$/,
      'a version of this minor, e.g. "v1.13.9"',
    ).describe('Its latest patch, e.g. "v1.13.9".'),
    tagged: buildPatternSchema(/^\d{4}-\d{2}-\d{2}$/, 'a day, e.g. "2026-08-18"')
      .exactOptional()
      .describe('The release date of that patch, e.g. "2026-08-18".'),
    etcd: minorVersionSchema.exactOptional().describe('The etcd minor version that it ships with, e.g. "3.6".'),
    kubernetes: stableVersionSchema
      .exactOptional()
      .describe('The Kubernetes version it installs by default, e.g. "v1.36.3".'),
    kubernetesRange: z
      .strictObject({
        oldest: minorVersionSchema.describe('The oldest supported minor version.'),
        newest: minorVersionSchema.describe('The newest supported minor version.'),
      })
      .exactOptional()
      .describe('The Kubernetes minor versions that it supports, e.g. {"oldest": "1.31", "newest": "1.36"}.'),
    oldestSource: minorVersionSchema
      .exactOptional()
      .describe('The oldest Talos minor version that can be upgraded to it, e.g. "1.11".'),
  })
  .refine(({ minor, latest }) => latest.startsWith(`v${minor}.`), { path: ['latest'] });

const buildUrlSchema = (example: string) =>
  buildPatternSchema(/^https?:\/\/[^\s/?#@]{1,255}(\/[^\s?#@]*)?$/, `an address, e.g. "${example}"`);

const upgradeSchema = z.strictObject({
  to: buildPatternSchema(
    /^v?\d+\.(0|[1-9]\d*)(\.(0|[1-9]\d*)(-[0-9A-Za-z.-]+)?)?$/,
    'a Talos version, e.g. "v1.13.9", or a minor, e.g. "1.13"',
  )
    .optional()
    .describe(
      'The Talos version to upgrade to, e.g. "v1.13.9"; a minor alone, e.g. "1.13", means its latest known patch. ' +
        'The flag --to overrides it.',
    ),
  installerImage: buildPatternSchema(
    /^[A-Za-z0-9][A-Za-z0-9._:/@-]{0,510}$/,
    'an image reference, e.g. "factory.talos.dev/metal-installer/ID:v1.13.9"',
  )
    .optional()
    .describe('The installer image to upgrade to. Default: the image that matches what the node runs now.'),
  gateCommand: commandLineSchema.describe(
    'A program and its arguments, run between nodes during upgrades, reboots and rollbacks: the next node waits until it exits 0. ' +
      'A list, e.g. ["make", "smoke-test"]. It runs without a shell.',
  ),
  gateAtEnds: z
    .boolean()
    .default(false)
    .describe('Also run the gate command before the first node and after the last.'),
  gateRetries: z
    .int()
    .min(0)
    .max(1000)
    .default(20)
    .describe('Retries of a failed `gateCommand` before the run pauses.'),
  soak: buildSecondsSchema(
    0,
    secondsPerDay,
    0,
    'Seconds to wait between nodes in upgrades, reboots and rollbacks, before `gateCommand` and the next check.',
  ),
  steadyTime: buildSecondsSchema(
    0,
    600,
    30,
    'Seconds that pods and extension services must stay ready before a rebooted node is verified.',
  ),
  podWatchTime: buildSecondsSchema(
    0,
    3600,
    120,
    'Seconds to watch the first pods that move to an upgraded node, before the next node reboots.',
  ),
  startPodsFirst: z
    .boolean()
    .default(true)
    .describe("In a drain, start a Deployment's new pod before evicting the old one, and prefer upgraded nodes."),
  testPodNetwork: z
    .boolean()
    .default(true)
    .describe(
      'In runs and the doctor, test the pod network by calling the HTTP probes of pods. The doctor also calls webhooks, and drains call pods that have no probe.',
    ),
  jobWaitTime: buildSecondsSchema(
    0,
    86_400,
    900,
    'Seconds to wait for backups and Jobs with a volume before a node goes down.',
  ),
  patience: buildSecondsSchema(
    1,
    secondsPerDay,
    300,
    'Seconds that a run waits for pods, volumes and devices to come back. Any progress restarts the wait.',
  ),
  order: z
    .enum(['controlplanes-first', 'workers-first'])
    .default('controlplanes-first')
    .describe('Which nodes are upgraded first.'),
  drainTimeout: z
    .int()
    .min(1)
    .max(secondsPerDay)
    .default(300)
    .describe('Seconds allowed for draining a node before it goes down (Talos 1.13 and newer).'),
  rebootMode: z
    .enum(['default', 'powercycle'])
    .optional()
    .describe('How nodes reboot in an upgrade: `default` uses kexec, and `powercycle` goes through the firmware.'),
  powercycleNodes: z
    .array(buildPatternSchema(addressPattern, addressRuleText))
    .optional()
    .describe(
      'Names or addresses of nodes that use `powercycle` in upgrades, reboots and applies, e.g. because they hang with kexec.',
    ),
  releases: z
    .array(releaseSchema)
    .min(1)
    .optional()
    .describe(
      'Talos releases that talos-tui does not know yet, or newer patches of known ones: `minor` and ' +
        '`latest`, and if you know them `tagged`, `etcd`, `kubernetes`, `kubernetesRange` and `oldestSource`. ' +
        '`talos-tui docs upgrade` has an example.',
    ),
  imageFactory: buildUrlSchema('https://factory.talos.dev')
    .default('https://factory.talos.dev')
    .describe('The Image Factory that lists Talos releases and extensions, and builds new schematics.'),
  kubernetesReleases: buildUrlSchema('https://dl.k8s.io/release')
    .optional()
    .describe(
      'Where the latest Kubernetes patches are listed (`stable.txt`). By default dl.k8s.io, or nowhere if you set another `imageFactory`.',
    ),
  updateReleases: z
    .boolean()
    .default(false)
    .describe(
      'Refresh the lists of Talos and Kubernetes releases in the background, at most every six hours. Pressing `r` once on the first page of the upgrade wizard allows that too.',
    ),
});

const notifySchema = z.strictObject({
  bell: z
    .boolean()
    .optional()
    .describe(
      "Ring the terminal's bell always, or never. If this is not set, it rings when a desktop notification cannot be shown.",
    ),
  desktop: z
    .enum(['off', 'auto', 'osc9', 'osc777', 'osc99'])
    .default('auto')
    .describe(
      'Show a desktop notification. `auto` uses the terminal, `notify-send` or `osascript`; `talos-tui docs screen` says where.',
    ),
  command: commandLineSchema.describe(
    'A program and its arguments to run for each notification. `{text}` is replaced by its text, e.g. ["notify-send", "{text}"]. ' +
      'It runs without a shell, for 10 seconds at most.',
  ),
  health: z
    .boolean()
    .default(true)
    .describe('Notify when a problem has lasted for more than a few seconds, and when it is over.'),
  questions: z.boolean().default(true).describe('Notify when an upgrade or another run waits for your answer.'),
  pause: buildSecondsSchema(
    0,
    secondsPerDay,
    60,
    'Minimum seconds between health notifications. A risk to quorum or data does not wait.',
  ),
});

const doctorSchema = z.strictObject({
  muted: z
    .array(z.enum(findingNames))
    .default([])
    .describe(
      'Problems to mute, e.g. ["cni"]. The live view only counts them, but reports still fail. `talos-tui docs problems` lists the names.',
    ),
});

const jumpHostSchema = z.strictObject({
  destination: buildPatternSchema(jumpDestinationPattern, 'a user and a host, e.g. "user@host"').describe(
    'The SSH destination, e.g. "user@host", or a Host from your ssh configuration. Required in jumpHost.',
  ),
  port: z.int().min(1).max(65_535).optional().describe('The port. Default: the one in your ssh configuration.'),
  talosctlPath: buildPatternSchema(/^[A-Za-z0-9_./~][A-Za-z0-9_./~+-]*$/, 'a path (letters, digits and . _ / ~ + -)')
    .default('talosctl')
    .describe('The talosctl program on the jump host.'),
  talosconfig: buildPatternSchema(/^[A-Za-z0-9_./~][A-Za-z0-9_./~+-]*$/, 'a path (letters, digits and . _ / ~ + -)')
    .optional()
    .describe('The path of a talosconfig on the jump host. Default: copy the context in use there.'),
});

const customKeySchema = z
  .string()
  .refine((text) => parseKeyName(text) !== null)
  .meta({ title: 'a key, e.g. "U", "ctrl+u" or "pageup"' })
  .transform((text) => parseKeyName(text) ?? text);

const keyBindingsSchema = z
  .partialRecord(z.enum(rebindableActionNames), customKeySchema)
  .superRefine((customKeys, context) => {
    for (const [name, message] of listCustomKeyErrors(customKeys)) {
      context.addIssue({ code: 'custom', path: [name], message, params: { isExplained: true } });
    }
  });

/** A selector may stand alone, as a role does. */
const patchNodesSchema = z.union([
  z.enum(['all', 'controlplane', 'worker']),
  z.array(buildPatternSchema(/\S/, 'a host name, an address or a label selector (not empty)')),
  z.string().regex(/=/, 'a label selector such as pool=gpu'),
]);

const contextOptionsSchema = z.strictObject({
  production: z
    .boolean()
    .default(false)
    .describe('Marks it in the header, and asks for a name wherever typing y would confirm a change.'),
  readOnly: z.boolean().default(false).describe('Disable everything that changes a node or the cluster.'),
  configDirectory: pathSchema.optional().describe('The folder with the machine configurations of this cluster.'),
});

/** The schema of config.json. Times are in seconds here, and in milliseconds in `Settings`. */
export const configSchema = z
  .strictObject({
    $schema: z
      .string()
      .optional()
      .describe('The schema for your editor. It also marks the file as belonging to talos-tui.'),
    nodes: z
      .array(addressSchema)
      .min(1)
      .optional()
      .describe(
        'The nodes of the default context, as addresses or host names. Default: the nodes in the talosconfig, plus discovered nodes.',
      ),
    endpoints: z
      .array(addressSchema)
      .min(1)
      .optional()
      .describe(
        'The control planes that talosctl connects to in the default context, as addresses or host names. Not the virtual IP. ' +
          'Default: the endpoints in the talosconfig.',
      ),
    talosconfig: pathSchema
      .optional()
      .describe('The path of the talosconfig. The flag --talosconfig and TALOSCONFIG override it.'),
    context: buildPatternSchema(contextNamePattern, contextNameRuleText)
      .optional()
      .describe('The talosconfig context to use. Default: its current context.'),
    contexts: z
      .record(buildPatternSchema(contextNamePattern, contextNameRuleText), contextOptionsSchema)
      .default({})
      .describe(
        'Settings for individual contexts, by name, e.g. {"work": {"production": true}}. `production` marks the context in the header, and asks ' +
          'for a name wherever typing y would confirm a change; `readOnly` disables everything that changes it; `configDirectory` is its own folder.',
      ),
    talosctl: talosctlSchema.prefault({}).describe('The talosctl program.'),
    poll: pollSchema.prefault({}).describe('Refresh intervals, in seconds.'),
    readOnly: z.boolean().default(false).describe('Disable everything that changes a node or the cluster.'),
    theme: z
      .enum(['auto', 'dark', 'light', 'high-contrast'])
      .default('auto')
      .describe('The colour theme. `auto` and `high-contrast` follow the background of the terminal.'),
    mouse: z
      .boolean()
      .default(false)
      .describe('Use the mouse: click, scroll and drag. Hold Shift to select text as usual.'),
    logs: logsSchema.prefault({}).describe('Settings for the log viewer.'),
    upgrade: upgradeSchema.prefault({}).describe('Upgrades.'),
    configDirectory: pathSchema
      .optional()
      .describe(
        'The folder with the machine configurations of the default context, e.g. "infrastructure/talos". ' +
          'Its file `talosconfig` is used when no other talosconfig is found.',
      ),
    configCommand: commandLineSchema.describe(
      'A program and its arguments that print the machine configuration of one node, for generated folders. ' +
        '`{node}` is replaced by its host name, e.g. ["just", "talos", "render-config", "{node}"]. It runs in ' +
        '`configDirectory`, after you have allowed it there, without a shell.',
    ),
    configPatches: z
      .record(pathSchema, z.record(pathSchema, patchNodesSchema))
      .optional()
      .describe(
        'Which nodes get each patch of a folder, in the order in which the patches are applied: "all", "controlplane", ' +
          '"worker", or a list of host names and label selectors, e.g. {"~/homelab/talos": {"cni.yaml": "all", "gpu.yaml": ["pool=gpu"]}}.',
      ),
    notify: notifySchema
      .prefault({})
      .describe('Notifications. By default, they go to the desktop, or else ring the bell.'),
    doctor: doctorSchema.prefault({}).describe('Settings for talos-tui doctor.'),
    jumpHost: jumpHostSchema
      .optional()
      .describe('Reach the cluster through this machine, over ssh. The flag --jump overrides it.'),
    jumpHosts: z
      .record(buildPatternSchema(contextNamePattern, contextNameRuleText), jumpHostSchema)
      .default({})
      .describe('Jump hosts for individual contexts, by name, e.g. {"work": {"destination": "user@host"}}.'),
    jumpMode: z
      .enum(jumpModes)
      .default('auto')
      .describe(
        'Where talosctl runs: `remote` on the jump host, `forward` on this machine, `auto` on the jump host if it has talosctl and you agree.',
      ),
    keys: keyBindingsSchema
      .default({})
      .describe(
        'Custom key bindings for the live view, by action name, e.g. {"upgrade": "ctrl+g", "refresh": "ctrl+r"}. ' +
          '`talos-tui docs keys` lists the names.',
      ),
  })
  .describe('Configuration of talos-tui.');

/** The content of config.json as it is written, without defaults. */
export type ConfigInput = z.input<typeof configSchema>;
/** The content of config.json with the defaults filled in. */
export type Config = z.output<typeof configSchema>;

/**
 * These keys of an untrusted config.json in the working directory still apply, because they do not run a program, name
 * a machine or file, or choose a cluster. Every other key, including any new one, needs trust.
 */
export const keysAllowedWithoutTrust: readonly string[] = [
  '$schema',
  'poll',
  'readOnly',
  'theme',
  'mouse',
  'contexts',
  'logs',
  'upgrade.order',
];

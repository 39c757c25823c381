import { createHash } from 'node:crypto';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import * as z from 'zod';
import { buildDiskViews } from '../domain/cluster/nodes/disks.ts';
import type { InsecureProbeResult } from '../domain/cluster/nodes/machine.ts';
import { formatSchematicYaml, parseSchematicExtensions } from '../domain/deploy/extensions.ts';
import {
  type BareMachine,
  type BootedImage,
  guessArchitecture,
  type MachineReadFailure,
} from '../domain/deploy/machine.ts';
import { type ActionOutcome, toActionOutcome } from './action-client.ts';
import type { ProgramRunner } from './child-process.ts';
import { type TalosctlExecutable, toTalosctlProcess } from './commands.ts';
import { classifyFailure, isNonTalosServerError } from './failures.ts';
import { readPciDevices } from './parse/hardware.ts';
import { quoteOutput } from './parse/quote-output.ts';
import type { ResourceReader } from './parse/resources.ts';
import * as resources from './parse/resources.ts';
import { createReadPace } from './read-pace.ts';
import { type Reader, resourceReader } from './reading.ts';
import { tabReadings } from './readings/tabs.ts';
import type { CallResult } from './runner.ts';

/** Slow machines get longer (read-pace.ts). */
const readTimeoutMs = 10_000;
/** Applying gets more time than a read, because talosctl waits until the machine has validated the configuration. */
const applyTimeoutMs = 60_000;

/** Talks to machines in maintenance mode. They have no secrets yet, so no client certificate is needed. */
export interface MaintenanceClient {
  probe(address: string, signal: AbortSignal): Promise<InsecureProbeResult>;
  read(address: string, signal: AbortSignal): Promise<BareMachine>;
  /**
   * Sends a machine its configuration, upon which it installs Talos and restarts. `file` must be private, because it
   * holds every secret of the cluster. `fingerprint` identifies the only certificate that it may be sent to.
   */
  configure(address: string, file: string, fingerprint: string | null, signal: AbortSignal): Promise<ActionOutcome>;
}

/** Infers the machine's state from how a command with `--insecure` ended. */
function classifyInsecureResponse({ failure, exitCode, stderr }: CallResult): InsecureProbeResult {
  if (failure !== null) return 'silent';
  if (exitCode === 0) return 'answers';
  // A configured machine hangs up on a client without a certificate, often before the reason is read.
  if (/certificate required|write: broken pipe/.test(stderr)) return 'configured';
  if (isNonTalosServerError(stderr)) return 'occupied';
  const { kind, connection } = classifyFailure(stderr);
  if (kind === 'unimplemented') return 'too old';
  // A machine drops connections while it starts.
  if (kind === 'refused' || (connection && /preface|http2|EOF/.test(stderr))) return 'refused';
  return 'silent';
}

const serverVersionPattern = /^Server:[\s\S]*?^\s+Tag:\s+(\S+)[\s\S]*?^\s+OS\/Arch:\s+\w+\/(\w+)/m;

type ImageDetails = Omit<BootedImage, 'platform' | 'isSigned'>;

const unknownImage: ImageDetails = { schematic: null, contents: null, factory: null, extensions: [] };

/** Reads `get extensionstatuses`. If the machine omits the schematic's text, the empty schematic is recognised by ID. */
const readImageDetails: ResourceReader<ImageDetails> = (all) => {
  const { list, schematic, contents: reported, factory = null } = resources.readExtensions(all);
  const empty = formatSchematicYaml([]);
  const contents = reported ?? (resources.isVerifiedSchematicText(schematic, empty) ? empty : null);
  return {
    schematic,
    contents,
    factory,
    extensions: contents === null ? list.map(({ name }) => `siderolabs/${name}`) : parseSchematicExtensions(contents),
  };
};

const readTalosVersion: ResourceReader<string> = (all) =>
  z.object({ version: resources.textSchema }).parse(resources.requireFirstResource(all).spec).version;

const readPlatform: ResourceReader<string | null> = (all) =>
  z.object({ platform: z.string().regex(/^[a-z][a-z\d-]*$/) }).parse(resources.requireFirstResource(all).spec).platform;

/** Only Secure Boot images have a signing key, even if the firmware does not check it yet. */
const readIsSecureBootImage: ResourceReader<boolean> = (all) => {
  const spec = z
    .object({ secureBoot: z.boolean(), pcrSigningKeyFingerprint: z.string().nullish() })
    .parse(resources.requireFirstResource(all).spec);
  return spec.secureBoot || Boolean(spec.pcrSigningKeyFingerprint);
};

/** The value is null if the machine lacks the resource, or if it refuses the read, as older images sometimes do. */
function parseOptionalValue<T>(
  response: CallResult,
  { parse }: Reader<T>,
  address: string,
): { readonly value: T | null } | { readonly problem: string } {
  const end = toActionOutcome(response);
  if (end.kind !== 'taken') {
    const { kind, message } = end.failure;
    return kind === 'unimplemented' || kind === 'permission' ? { value: null } : { problem: message };
  }
  const { values, unreadable, garbage } = parse(response.stdout, [address], () => true, 0);
  if (garbage) return { problem: `talosctl printed unreadable output, starting with ${quoteOutput(response.stdout)}` };
  const reason = unreadable.get(address);
  if (reason !== undefined) return { problem: `the response is not understood (${reason})` };
  return { value: values.get(address) ?? null };
}

const buildInsecureArguments = (
  address: string,
  command: readonly string[],
  fingerprint: string | null = null,
): readonly string[] => [
  ...command,
  '--insecure',
  ...(fingerprint === null ? [] : ['--cert-fingerprint', fingerprint]),
  '-n',
  address,
];

export function createMaintenanceClient(
  program: TalosctlExecutable,
  run: ProgramRunner,
  minTimeoutMs = 0,
): MaintenanceClient {
  const pace = createReadPace(Math.max(readTimeoutMs, minTimeoutMs));

  async function start(args: readonly string[], signal: AbortSignal, limitMs = readTimeoutMs): Promise<CallResult> {
    const call = { command: args, nodes: args.slice(-1), endpoint: null, timeoutMs: limitMs };
    const result = await run({
      ...toTalosctlProcess(program, args),
      folder: '/',
      timeoutMs: pace.timeoutMs(call),
      signal,
    });
    pace.record(call, result);
    return result;
  }

  return {
    async probe(address, signal) {
      return classifyInsecureResponse(
        await start(buildInsecureArguments(address, ['get', 'machinestatus', '-o', 'json']), signal),
      );
    },

    async read(address, signal) {
      const unread: MachineReadFailure[] = [];
      /** Returns null if the machine lacks the value or the read fails. A failure is added to `unread`. */
      async function readValue<T>(name: MachineReadFailure['part'], reader: Reader<T>): Promise<T | null> {
        const result = parseOptionalValue(
          await start(buildInsecureArguments(address, reader.command), signal),
          reader,
          address,
        );
        if ('value' in result) return result.value;
        unread.push({ part: name, problem: result.problem });
        return null;
      }
      const part = <T>(definition: { readonly reader: (words: readonly string[]) => Reader<T> }): Reader<T> =>
        definition.reader([]);

      const { stdout } = await start(buildInsecureArguments(address, ['version']), signal);
      const [, talos, architecture] = serverVersionPattern.exec(stdout) ?? [];
      const disks = (await readValue('disks', part(tabReadings.disks))) ?? [];
      const partitions = await readValue('partitions', part(tabReadings.partitions));
      const processors = (await readValue('processors', part(tabReadings.processors))) ?? [];
      const modules = (await readValue('memory', part(tabReadings.memoryModules))) ?? [];
      const image =
        (await readValue('extensions', resourceReader('extensionstatuses', readImageDetails, 'null-when-none'))) ??
        unknownImage;
      const system = await readValue('model', part(tabReadings.systemInformation));
      const routes = (await readValue('routes', part(tabReadings.routes))) ?? [];
      const memory = modules.reduce((sum, { bytes }) => sum + (bytes ?? 0), 0);
      return {
        address,
        // Talos up to 1.12 refuses `version` in maintenance mode, so the version resource is the fallback.
        talos:
          talos ?? (await readValue('Talos version', resourceReader('versions.runtime.talos.dev', readTalosVersion))),
        architecture: architecture ?? guessArchitecture(processors, system, image.contents),
        hostname: await readValue('host name', resourceReader('hostname', resources.readHostname)),
        system,
        processors,
        memoryBytes: memory === 0 ? null : memory,
        disks: buildDiskViews({ disks, systemDisk: null, partitions, volumes: null, fileSystems: null }),
        links: (await readValue('links', part(tabReadings.links))) ?? [],
        addresses: (await readValue('addresses', part(tabReadings.addresses))) ?? [],
        cards: (await readValue('cards', resourceReader('pcidevices', readPciDevices, 'null-when-none'))) ?? [],
        image: {
          ...image,
          platform: await readValue('platform', resourceReader('platformmetadata', readPlatform)),
          isSigned: await readValue('Secure Boot state', resourceReader('securitystate', readIsSecureBootImage)),
        },
        gateway: routes.find(({ destination, gateway }) => destination === null && gateway !== null)?.gateway ?? null,
        nameservers: (await readValue('name servers', part(tabReadings.resolvers)))?.servers ?? [],
        unread,
      };
    },

    configure: async (address, file, fingerprint, signal) =>
      toActionOutcome(
        await start(buildInsecureArguments(address, ['apply-config', '-f', file], fingerprint), signal, applyTimeoutMs),
      ),
  };
}

const talosApiPort = 50_000;
const fingerprintTimeoutMs = 5000;

/**
 * Reads the fingerprint that a machine's console shows in maintenance mode, which is the SHA-256 of its public key
 * (siderolabs/crypto, x509/fingerprint.go). Nothing is sent. `dial` opens the connection if it goes through a jump
 * host. Returns null if the machine does not respond.
 */
export function fetchCertFingerprint(
  host: string,
  signal: AbortSignal,
  dial: (() => Promise<Duplex>) | null = null,
): Promise<string | null> {
  return new Promise((resolve) => {
    let socket: TLSSocket | null = null;
    const end = (fingerprint: string | null): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', stop);
      socket?.destroy();
      resolve(fingerprint);
    };
    const stop = (): void => end(null);
    const timer = setTimeout(stop, fingerprintTimeoutMs);
    signal.addEventListener('abort', stop);
    const open = (through: Duplex | null): void => {
      // There is no CA to verify against yet, so the user compares the fingerprint instead.
      const options = { rejectUnauthorized: false, ALPNProtocols: ['h2'] };
      socket = process
        .getBuiltinModule('node:tls')
        .connect(through ? { ...options, socket: through } : { ...options, host, port: talosApiPort });
      socket.on('error', stop).on('secureConnect', () => {
        const key = socket?.getPeerX509Certificate()?.publicKey.export({ type: 'spki', format: 'der' });
        end(key ? createHash('sha256').update(key).digest('base64') : null);
      });
    };
    if (dial === null) open(null);
    else dial().then(open, stop);
  });
}

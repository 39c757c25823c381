import { type ResolveInput, resolveSettings } from '../../config/resolve.ts';
import type { Flags, JumpSettings, Settings } from '../../config/settings.ts';
import type { SshLink } from '../../jump/link.ts';
import { AppError } from '../../text/errors.ts';
import type { Transport } from '../way.ts';

/** ssh may ask for a password, a passphrase, or whether a new host is trusted: it has the terminal as long as it connects. */
export type HandOver = <T>(work: () => Promise<T>) => Promise<T>;

// Most clusters need no jump host: what speaks to one is loaded where there is one.

/** Connects for the first time. @throws AppError where another try without the user is of no use */
async function connect(jumpHost: JumpSettings, handOver: HandOver): Promise<SshLink> {
  const { prepareLink } = await import('./jump-way.ts');
  const link = prepareLink(jumpHost);
  const state = await handOver(() => link.open(true));
  if (state.kind !== 'lost' || state.retryInSeconds !== null) return link;
  await link.close();
  const { message, hint } = state.failure;
  throw new AppError('jump-host', message, hint);
}

/** The talosconfig that lies there. @throws AppError */
async function readTalosconfigThere({ wire }: SshLink, file: string) {
  const { readFileLine } = await import('../../jump/scripts.ts');
  const { runThere } = await import('../../jump/session.ts');
  const { exitCode, stdout, stderr } = await runThere(wire, readFileLine(file));
  const end = stdout.indexOf('\n');
  if (exitCode === 0 && end > 0) return { path: stdout.slice(0, end), text: stdout.slice(end + 1) };
  throw new AppError(
    'configuration',
    `the talosconfig ${file} could not be read on the jump host: ${stderr.trim() || 'it is empty'}`,
    'fix jumpHost.talosconfig in config.json, or remove it to use this machine’s talosconfig',
  );
}

export interface FoundByJump {
  readonly settings: Settings;
  /** null without a jump host. */
  readonly way: Transport | null;
  readonly settle: (flags: Flags) => Promise<Settings>;
  /** The connection to the jump host, also before there is a cluster; null without a jump host. @throws AppError */
  readonly openLink: (() => Promise<SshLink>) | null;
}

/** The settings, and the way by the jump host where there is one: it is connected, or trying to. @throws AppError */
export async function findByJump(input: ResolveInput, handOver: HandOver): Promise<FoundByJump> {
  let link: SshLink | null = null;
  const readThere = async (jumpHost: JumpSettings) => {
    link ??= await connect(jumpHost, handOver);
    return readTalosconfigThere(link, jumpHost.talosconfig ?? '');
  };
  const settle = (flags: Flags) => resolveSettings({ ...input, flags, readThere });
  const settings = withTalosctl(await settle(input.flags), input.flags);
  const { jumpHost, talosconfig } = settings;
  if (!jumpHost) return { settings, way: null, settle, openLink: null };
  if (!talosconfig) {
    return { settings, way: null, settle, openLink: async () => link ?? connect(jumpHost, handOver) };
  }
  const open = link ?? (await connect(jumpHost, handOver));
  const { talosconfigText } = await import('../../jump/session.ts');
  const { jumpWay } = await import('./jump-way.ts');
  const isSent = jumpHost.mode === 'remote' && jumpHost.talosconfig === null;
  const send = (path: string): void => open.sendTalosconfig(talosconfigText(path));
  if (isSent) send(talosconfig.path);
  return {
    settings,
    openLink: async () => open,
    way: await jumpWay(settings, jumpHost, open),
    async settle(flags) {
      const renewed = withTalosctl(await settle(flags), flags);
      if (isSent && renewed.talosconfig) send(renewed.talosconfig.path);
      return renewed;
    },
  };
}

/** Where talosctl runs on the jump host, it is the one there that is named. */
function withTalosctl(settings: Settings, { talosctl }: Flags): Settings {
  const { jumpHost } = settings;
  if (jumpHost?.mode !== 'remote') return settings;
  return { ...settings, talosctlPath: talosctl ?? jumpHost.talosctlPath };
}

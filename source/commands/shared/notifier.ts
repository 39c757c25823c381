import { basename } from 'node:path';
import type { NotifySettings } from '../../config/settings.ts';
import { hashText } from '../../domain/base/hash.ts';
import type { ProgramRunner } from '../../talosctl/child-process.ts';
import { isBasicConsole } from '../../terminal/clipboard.ts';
import { buildNotifierCommand, findDesktopNotifier, isPopupCommand } from '../../terminal/desktop-notifier.ts';
import { isInMultiplexer } from '../../terminal/multiplexer.ts';
import {
  buildNotificationSequence,
  detectNotificationProtocol,
  type NotificationProtocol,
} from '../../terminal/notification.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { truncate } from '../../text/width.ts';

export interface NotifierOptions {
  readonly settings: Pick<NotifySettings, 'bell' | 'desktop' | 'command'>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly platform: string;
  /** Writes an escape sequence that does not move the cursor. Without a terminal it is null, and only the command runs. */
  readonly write: ((sequence: string) => void) | null;
  readonly run: ProgramRunner;
  /** The working directory of the notification command. */
  readonly folder: string;
  readonly signal: AbortSignal;
}

interface Delivery {
  readonly channel: string;
  readonly problem: string | null;
}

/** One way to reach the user, with a log of its own. */
export interface Receiver {
  readonly kind: 'command' | 'desktop' | 'terminal';
  /** Names its log. Views with the same ID reach the same place, unless that is their terminal. */
  readonly id: string;
  /** The text may become a command's argument, so it must start with a letter and contain no secrets. */
  send(text: string, attempt: Attempt): Promise<readonly Delivery[]>;
}

type Attempt = 'first' | 'retry' | 'test';

/** Most desktops cut off notifications that are longer than this many columns. */
const maxNotificationWidth = 240;
const notifyCommandTimeoutMs = 10_000;

/** Resolves to the reason for a failure, or null. The output is left out, because it may contain a webhook's secret. */
async function runNotifyProgram(
  { run, folder, signal }: NotifierOptions,
  [file = '', ...args]: readonly string[],
  text: string,
): Promise<string | null> {
  const { exitCode, failure } = await run({
    file,
    arguments: args,
    environment: { TALOS_TUI_TEXT: text },
    folder,
    timeoutMs: notifyCommandTimeoutMs,
    signal,
  });
  if (failure) return failure.message;
  return exitCode === 0 ? null : `exit code ${exitCode}`;
}

const fitText = (text: string): string => truncate(sanitizeLine(text), maxNotificationWidth);

function ring({ write, signal }: NotifierOptions): readonly Delivery[] {
  if (write === null || signal.aborted) return [];
  write('\x07');
  return [{ channel: 'the bell', problem: null }];
}

/** @param needsFallback - it is the only popup, so the bell rings if it fails */
function createProgramReceiver(
  options: NotifierOptions,
  { kind, id, channel }: Pick<Receiver, 'kind' | 'id'> & Pick<Delivery, 'channel'>,
  buildCommand: (text: string) => readonly string[],
  needsFallback: boolean,
): Receiver {
  return {
    kind,
    id,
    async send(fullText, attempt) {
      const text = fitText(fullText);
      const problem = await runNotifyProgram(options, buildCommand(text), text);
      const shouldRing = problem !== null && needsFallback && attempt !== 'retry';
      return [{ channel, problem }, ...(shouldRing ? ring(options) : [])];
    },
  };
}

function createCommandReceiver(options: NotifierOptions, command: readonly string[], needsFallback: boolean): Receiver {
  const [file = '', ...words] = command;
  const buildCommand = (text: string) => [file, ...words.map((word) => word.replaceAll('{text}', () => text))];
  // The command may contain a webhook's secret, so only a short hash of it is stored.
  const id = `command ${hashText(command.join(' ')).toString(16)}`;
  return createProgramReceiver(
    options,
    { kind: 'command', id, channel: 'notify.command' },
    buildCommand,
    needsFallback,
  );
}

/** Nothing confirms what is written to a terminal, and only this view's user gets it. */
function createTerminalReceiver(
  options: NotifierOptions,
  protocol: NotificationProtocol | null,
  shouldRing: boolean,
): Receiver {
  return {
    kind: 'terminal',
    id: 'terminal',
    async send(text, attempt) {
      const { environment, write } = options;
      const deliveries: Delivery[] = [];
      const sequence = protocol && buildNotificationSequence(fitText(text), protocol, environment, attempt === 'test');
      if (sequence) {
        write?.(sequence);
        deliveries.push({ channel: `the terminal (${protocol})`, problem: null });
      }
      return shouldRing ? [...deliveries, ...ring(options)] : deliveries;
    },
  };
}

/** Chooses at most one way to show a popup. */
function findPopup({ settings: { desktop, command }, environment, platform, write }: NotifierOptions) {
  if (desktop === 'off' || write === null) return null;
  if (desktop === 'auto' && command !== null && isPopupCommand(command))
    return { program: command[0], isCommand: true };
  const protocol = desktop === 'auto' ? detectNotificationProtocol(environment) : desktop;
  if (protocol !== null) return isBasicConsole(environment.TERM ?? '') ? null : { protocol };
  const notifier = findDesktopNotifier(environment, platform);
  return notifier && { program: notifier, notifier };
}

/** Returns none if the settings and the terminal allow no notification. */
export function listReceivers(options: NotifierOptions): readonly Receiver[] {
  const { settings, environment, write } = options;
  const popup = findPopup(options);
  // A multiplexer may be attached from another computer, and osascript shows nothing until macOS allows it.
  const isPopupSure = popup !== null && !isInMultiplexer(environment) && basename(popup.program ?? '') !== 'osascript';
  const shouldRing = write !== null && (settings.bell ?? (settings.desktop !== 'off' && !isPopupSure));
  const needsFallback = settings.bell === null && isPopupSure;
  const receivers: Receiver[] = [];
  const notifier = popup?.notifier;
  if (notifier) {
    const name = { kind: 'desktop', id: 'desktop', channel: notifier } as const;
    receivers.push(createProgramReceiver(options, name, (text) => buildNotifierCommand(notifier, text), needsFallback));
  }
  if (shouldRing || popup?.protocol)
    receivers.push(createTerminalReceiver(options, popup?.protocol ?? null, shouldRing));
  if (settings.command !== null)
    receivers.push(createCommandReceiver(options, settings.command, needsFallback && popup?.isCommand === true));
  return receivers;
}

export const describeFailedDelivery = ({ channel, problem }: Delivery): string => `${channel} failed: ${problem}`;

function describeDeliveries(deliveries: readonly Delivery[]): string {
  if (deliveries.length === 0) return 'nothing sent; check "notify" in config.json';
  const channels = deliveries.filter(({ problem }) => problem === null).map(({ channel }) => channel);
  const failures = deliveries.filter(({ problem }) => problem !== null).map(describeFailedDelivery);
  const outcome = channels.length === 0 ? 'nothing sent' : `sent through ${channels.join(' and ')}`;
  return [outcome, ...failures].join('; ');
}

/** Resolves to a message that says how the text was sent, and what failed. */
export async function sendTest(receivers: readonly Receiver[], text: string): Promise<string> {
  const deliveries = await Promise.all(receivers.map((receiver) => receiver.send(text, 'test')));
  return describeDeliveries(deliveries.flat());
}

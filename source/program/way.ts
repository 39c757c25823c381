import type { Settings } from '../config/settings.ts';
import { hostOf } from '../domain/address.ts';
import type { NodeSource } from '../domain/node.ts';
import type { SshLink } from '../jump/link.ts';
import type { Dial } from '../kubernetes/api.ts';
import type { StepCommand } from '../run-step/step-state.ts';
import { buildArguments, type Identity, type Program } from '../talosctl/commands.ts';
import { asSent } from '../talosctl/early-child.ts';
import { omniRunner, withoutBrowser } from '../talosctl/omni-runner.ts';
import { fileArgument } from '../talosctl/private-file.ts';
import { createProcessRunner } from '../talosctl/process-runner.ts';
import type { Runner, Target } from '../talosctl/runner.ts';

/** The way to the cluster: talosctl on this machine, on a jump host, or through one. */
export interface Transport {
  /** What is started on this machine; it may not be there. */
  readonly file: string;
  /** @throws Error without a talosconfig: look for that first. So do `open` and `step`. */
  readonly identity: Identity;
  /** Starts this talosctl: the configured one, or that of a minor. @param path - where it runs */
  open(path: string): Runner;
  /** What the supervisor of a step starts. @throws AppError for a command that must not be run */
  step(path: string, command: readonly string[], target: Target): StepCommand;
  /** How the Kubernetes API is reached; null: directly. */
  readonly dial: Dial | null;
  /** The connection to the jump host; null without one. */
  readonly link: SshLink | null;
  /** A practice cluster's names and addresses mean nothing in the real network. */
  readonly isPractice?: true;
}

/** @throws Error without a talosconfig: look for that first. */
export function talosIdentityOf({ talosconfig, context }: Settings): Identity {
  if (!talosconfig || context === null) throw new Error('no talosconfig');
  return { talosconfig: talosconfig.path, context };
}

/** What every talosctl for this cluster has in its environment. */
export const environmentOf = ({ talosconfig }: Settings): Program['environment'] =>
  talosconfig?.isOmni ? withoutBrowser : {};

/** With a context of Omni, calls wait for one sign-in. */
export const throughOmni = ({ talosconfig }: Settings, way: Transport): Transport =>
  talosconfig?.isOmni ? { ...way, open: (path) => omniRunner(way.open(path)) } : way;

/** Whether the step reads a file that has no name. */
export const stepInputOf = (command: readonly string[]): Pick<StepCommand, 'hasInput'> =>
  command.includes(fileArgument) ? { hasInput: true } : {};

/**
 * talosctl on this machine.
 *
 * @param program - what is started for the configured talosctl: a practice cluster has a stand-in
 */
export function wayHere(settings: Settings, program: Program): Transport {
  const programAt = (path: string): Program => {
    const own = path === settings.talosctlPath ? program : { file: path, leadingArguments: [], environment: {} };
    return { ...own, environment: { ...environmentOf(settings), ...own.environment } };
  };
  return {
    file: program.file,
    get identity() {
      return talosIdentityOf(settings);
    },
    open: (path) => createProcessRunner(programAt(path), talosIdentityOf(settings)),
    step(path, command, target) {
      const { file, leadingArguments, environment } = programAt(path);
      const args = buildArguments(command, target, talosIdentityOf(settings));
      return {
        file,
        arguments: [...leadingArguments, ...args],
        environment: { ...asSent, ...environment },
        ...stepInputOf(command),
      };
    },
    dial: null,
    link: null,
  };
}

/** Limits of a question to the Kubernetes API, with the way to it. */
export function dialled<L extends object>({ dial }: Transport, limits: L): L & { readonly dial?: Dial } {
  return dial === null ? limits : { ...limits, dial };
}

/** Nodes the user named; else the endpoints stand in until the cluster tells its members. */
export function startNodes(settings: Settings): {
  readonly nodes: readonly string[];
  readonly source: NodeSource;
} {
  if (settings.nodesFrom === 'none') {
    return { nodes: [...new Set(settings.endpoints.map(hostOf))], source: 'endpoint' };
  }
  return { nodes: settings.nodes, source: settings.nodesFrom };
}

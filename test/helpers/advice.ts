import { expect } from 'vitest';
import { getHostEnv } from '../../source/config/paths.ts';
import { formatUnboundStep } from '../../source/domain/advice/actions.ts';
import type { AdviceStep } from '../../source/domain/advice/steps.ts';
import { type CommandLines, createCommandLines } from '../../source/program/command-lines.ts';
import type { TalosctlIdentity } from '../../source/talosctl/commands.ts';

type Advised = { readonly steps?: readonly AdviceStep[] | undefined } | null | undefined;

/** The commands of a remedy, one a line, before any guard or binding. */
export const commandsOf = (remedy: Advised): string | undefined =>
  remedy?.steps?.map(formatUnboundStep).join('\n') || undefined;

export const actionsOf = (remedy: Advised): readonly string[] => remedy?.steps?.map(({ action }) => action) ?? [];

/** Planned commands name this identity. Steps get no flags, which keeps the texts in tests short. */
export function commandLinesFor(identity: TalosctlIdentity): CommandLines {
  const talosconfig = {
    path: identity.talosconfig,
    contextName: identity.context,
    contextNames: [identity.context],
    currentContext: identity.context,
    aliases: [],
    endpoints: [],
    nodes: [],
    roles: null,
    clusterKey: null,
    certificateNotAfter: null,
  };
  const settings = { talosconfig, talosctlPath: 'talosctl', endpoints: [], configFile: null, configDirectory: null };
  const lines = createCommandLines({ settings, identity, flags: {}, places: getHostEnv() });
  return { ...lines, formatStep: formatUnboundStep, withKubeconfig: () => formatUnboundStep };
}

/** Matches steps whose commands equal this text, or fit this matcher. */
export const printedAs = (expected: string | { asymmetricMatch(text: unknown): boolean }) =>
  expect.toSatisfy((steps?: readonly AdviceStep[]) => {
    const commands = commandsOf({ steps });
    return typeof expected === 'string' ? commands === expected : expected.asymmetricMatch(commands);
  });

import { AppError } from '../text/errors.ts';
import { expandAlias } from './aliases.ts';
import { type ParsedArguments, parseArguments } from './arguments.ts';
import type { AnyCommand } from './command.ts';
import { parsePartialCommandLine, sharedOptions } from './options.ts';

const tabCommandNames = [
  ...['overview', 'disks', 'processes', 'containers', 'network', 'links', 'addresses', 'routes', 'resolvers'],
  ...['connections', 'config', 'images', 'diagnostics', 'security', 'files', 'usage', 'get'],
];

/** The commands that are over so soon that the definitions of the others would delay them noticeably. */
async function loadQuickCommands(name: string): Promise<readonly AnyCommand[]> {
  if (tabCommandNames.includes(name)) return (await import('./tabs/command.ts')).tabCommandList;
  if (name === 'services') return [(await import('./views/command.ts')).servicesCommand];
  if (name === 'etcd') return [(await import('./views/command.ts')).etcdCliCommand];
  if (name === 'extensions') return [(await import('./extensions/command.ts')).extensionsCommand];
  if (name === 'kubeconfig') return [(await import('./kubeconfig/command.ts')).kubeconfigCliCommand];
  if (name === 'logs') return [(await import('./logs/command.ts')).logsCommand];
  return [];
}

/** Returns null unless the line is valid for a quick command, or for the live view. */
export async function tryOwnDefinition(typed: readonly string[]): Promise<ParsedArguments | null> {
  const [word = ''] = parsePartialCommandLine(typed, sharedOptions).args;
  const commands = await loadQuickCommands(expandAlias(word)?.[0] ?? word);
  try {
    const args = parseArguments(typed, commands);
    return args.infoRequest === null ? args : null;
  } catch (error) {
    if (error instanceof AppError) return null;
    throw error;
  }
}

/**
 * Parses the command line, and loads all definitions only if it has to: help and errors mention other commands.
 * @throws AppError `configuration` for invalid usage (exit code 64)
 */
export async function loadArguments(typed: readonly string[]): Promise<ParsedArguments> {
  return (await tryOwnDefinition(typed)) ?? (await import('./all.ts')).readArguments(typed);
}

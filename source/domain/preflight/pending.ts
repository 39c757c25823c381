import { talosctlLine } from '../command-line.ts';
import type { Pending } from '../drift/node-drift.ts';
import { getLoadError, type Loaded, lastValue } from '../loaded.ts';
import { finding } from './finding.ts';
import { type Finding, getNodeSurvey, type MachineConfiguration, type Survey } from './survey.ts';

interface NamedNode {
  readonly name: string;
  readonly address: string;
}

const warnings = (address: string): Readonly<Record<Pending, readonly [reason: string, remedy: string]>> => ({
  staged: [
    'has a staged configuration, which takes effect when it boots',
    `to see both, run: ${talosctlLine('get', 'machineconfig', '-o', 'yaml', '-n', address)}`,
  ],
  trial: ['has a configuration on trial, which is lost when it boots', 'keep it first, or wait until it reverts'],
});

export type PendingConfiguration = Loaded<Pick<MachineConfiguration, 'pending'>>;

/** Warns if a node will boot with a different configuration. Talos before 1.10 does not report this. */
function knownFindings(configuration: PendingConfiguration, { name, address }: NamedNode): readonly Finding[] {
  const pending = lastValue(configuration)?.pending;
  if (pending === undefined) return [];
  const [reason, remedy] = warnings(address)[pending];
  return [finding('warning', `${name} ${reason}`, remedy, { address })];
}

/** Warns if a configuration is staged or on trial, and also if the configuration cannot be read. */
export function bootFindings(configuration: PendingConfiguration, node: NamedNode): readonly Finding[] {
  const { name, address } = node;
  const error = getLoadError(configuration);
  if (!error) return knownFindings(configuration, node);
  const reason = `unknown whether ${name} has a configuration staged or on trial: ${error.message}`;
  return [finding('warning', reason, null, { address })];
}

export const pendingFindings = (survey: Survey, node: NamedNode): readonly Finding[] =>
  knownFindings(getNodeSurvey(survey, node.address).configuration, node);

export const pendingOrUnknown = (survey: Survey, node: NamedNode): readonly Finding[] =>
  bootFindings(getNodeSurvey(survey, node.address).configuration, node);

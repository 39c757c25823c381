import { lookWithTalosTui } from '../advice/steps.ts';
import { getLastValue } from '../base/loaded.ts';
import { getNodeRole } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { parseImage } from '../talos/image-reference.ts';
import { compareMinors, getMinorVersion } from '../talos/minor-versions.ts';
import { findRelease } from '../talos/releases.ts';
import type { NodeLabel } from './answers.ts';
import { makeFinding } from './finding.ts';
import type { PlanInput } from './plan.ts';
import { type Finding, getNodeSurvey } from './survey.ts';

/** The minor of etcd that the node's configuration names. A changed pin takes effect only at the next boot. */
export function findPinnedEtcd({ survey }: PlanInput, { address }: Pick<NodeLabel, 'address'>): string | null {
  const image = getLastValue(getNodeSurvey(survey, address).configuration)?.etcdImage;
  return image ? getMinorVersion(parseImage(image)?.tag ?? '') : null;
}

const listMembers = ({ nodes }: PlanInput) => nodes.filter((node) => getNodeRole(node) !== 'worker');

const findReportedStorage = (input: PlanInput): string | undefined =>
  listMembers(input)
    .flatMap((node) => getMinorVersion(`v${getLastValue(node.facts.etcdStatus)?.storageVersion}`) ?? [])
    .toSorted(compareMinors)
    .at(-1);

/** The minor of etcd's storage. If no member reports it, it is that of the oldest member, as far as that is known. */
export function findStorageMinor(input: PlanInput): string | null {
  const running = listMembers(input).flatMap(
    (node) => findPinnedEtcd(input, node) ?? findRelease(input.releases, getTalosVersion(node) ?? '')?.etcd ?? [],
  );
  return findReportedStorage(input) ?? running.toSorted(compareMinors)[0] ?? null;
}

/** Explains why the control plane's pinned etcd would not start, or returns null. */
export function findPinBlocker(input: PlanInput, node: NodeLabel): string | null {
  const pinned = findPinnedEtcd(input, node);
  const stored = findReportedStorage(input);
  return pinned && stored && compareMinors(stored, pinned) > 0
    ? `the configuration of ${node.name} pins etcd ${pinned}, which cannot read the storage of etcd ${stored}`
    : null;
}

/** Talos 1.13 passes flags that etcd 3.7 has removed. */
const newestPinnedEtcd = '3.6';

/**
 * An older etcd cannot open the storage of a newer one. A pinned etcd starts in place of the bundled one.
 * @param change - the bundled etcd minors, if the node goes back to another one
 */
export function checkEtcdStorage(
  input: PlanInput,
  node: NodeLabel & { readonly to: string },
  change: { readonly from: string; readonly to: string } | null,
): readonly Finding[] {
  const { name, address, to } = node;
  const pinned = findPinnedEtcd(input, node);
  const block = (reason: string, remedy: string) => [makeFinding('blocked', reason, remedy, { address })];
  if (change && pinned && compareMinors(pinned, newestPinnedEtcd) > 0)
    return block(
      `the configuration of ${name} pins etcd ${pinned}, which Talos ${to} cannot start`,
      'remove the pin first',
    );
  const next = pinned ?? change?.to;
  const stored = findStorageMinor(input);
  if (!next || (stored !== null && compareMinors(stored, next) <= 0)) return [];
  const downgrade = (verb: 'validate' | 'enable'): string =>
    input.advise({ action: 'downgrade etcd', node, verb, to: next });
  const steps = `take an etcd snapshot; run ${downgrade('validate')}, then ${downgrade('enable')}; plan again once ${input.advise(lookWithTalosTui('etcd'))} shows storage ${next}`;
  return block(
    findPinBlocker(input, node) ??
      `etcd ${next} of Talos ${to} cannot read the storage of etcd ${change?.from ?? stored}`,
    `${pinned ? 'change the pin, or ' : ''}${steps}. Workers can go back without that`,
  );
}

import { formatNameList } from '../base/count-text.ts';
import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { isWarning } from './finding.ts';
import type { Finding } from './survey.ts';
import { type KeyedWarning, listFindingKeys, type WarningKey } from './warning-keys.ts';

const placeholder = '{node}';

const listNodes = (keys: readonly WarningKey[]): readonly string[] => [
  ...new Set(keys.flatMap(({ node }) => node ?? [])),
];

/** Warnings that differ only in their nodes share a line. That changes what is shown, but never a key. */
export function foldWarnings(
  checks: readonly { readonly id: string; readonly findings: readonly Finding[] }[],
  nodes: readonly NodeRecord[],
): readonly KeyedWarning[] {
  const names = new Map(nodes.map((node) => [node.address, nodeName(node)]));
  const listNames = (keys: readonly WarningKey[]) => listNodes(keys).map((nodeName) => names.get(nodeName) ?? nodeName);
  const parts = checks.flatMap(({ id, findings }) =>
    findings.filter(isWarning).map((finding) => {
      const { common, reason } = finding;
      const keys = listFindingKeys(id, finding);
      const named = formatNameList(listNames(keys)) || placeholder;
      return { template: common ? `${placeholder} ${common}` : reason.replaceAll(named, placeholder), reason, keys };
    }),
  );
  return [...Map.groupBy(parts, ({ template }) => template)].map(([template, same]) => {
    const keys = same.flatMap((sameWarning) => sameWarning.keys);
    const list = formatNameList(listNames(keys));
    return { text: same.length > 1 ? template.replaceAll(placeholder, () => list) : String(same[0]?.reason), keys };
  });
}

import { formatNameList, joinFirst } from '../count-text.ts';
import { type NodeRecord, nodeName } from '../node.ts';
import type { Finding } from './survey.ts';

/** One warning, for all the nodes that share it. */
export interface FoldedWarning {
  readonly text: string;
  /** The same for every node, and at any time. */
  readonly kind: string;
  readonly addresses: readonly string[];
}

const placeholder = '{node}';

/** @param targets - the addresses that the plan changes, which a warning may name without saying that it concerns them */
export function foldWarnings(
  findings: readonly Finding[],
  nodes: readonly NodeRecord[],
  targets: readonly string[] = [],
): readonly FoldedWarning[] {
  const names = new Map(nodes.map((node) => [node.address, nodeName(node)]));
  const parts = findings.map(({ common, reason, address, concerns }) => {
    const about = [address === null ? concerns : [address], targets].find(({ length }) => length > 0) ?? [];
    const named = formatNameList(about.map((one) => names.get(one) ?? one)) || placeholder;
    const kind = common ? `${placeholder} ${common}` : reason.replaceAll(named, placeholder);
    return { kind, reason, about: kind === reason ? [] : about };
  });
  return [...Map.groupBy(parts, ({ kind }) => kind)].map(([kind, same]) => {
    const addresses = [...new Set(same.flatMap(({ about }) => about))];
    const list = joinFirst(
      addresses.map((one) => names.get(one) ?? one),
      2,
    );
    return {
      kind,
      addresses,
      text: same.length > 1 ? kind.replaceAll(placeholder, () => list) : String(same[0]?.reason),
    };
  });
}

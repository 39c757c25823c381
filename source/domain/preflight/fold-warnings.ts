import { joinFirst } from '../count-text.ts';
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

export function foldWarnings(findings: readonly Finding[], nodes: readonly NodeRecord[]): readonly FoldedWarning[] {
  const names = new Map<string | null, string>(nodes.map((node) => [node.address, nodeName(node)]));
  const getKind = ({ common, reason, address }: Finding): string =>
    common ? `${placeholder} ${common}` : reason.replaceAll(names.get(address) ?? placeholder, placeholder);
  return [...Map.groupBy(findings, getKind)].map(([kind, same]) => {
    const addresses = [...new Set(same.flatMap(({ address }) => address ?? []))];
    const list = joinFirst(
      addresses.map((one) => names.get(one) ?? one),
      2,
    );
    return {
      kind,
      addresses,
      text: addresses.length > 1 ? kind.replaceAll(placeholder, () => list) : String(same[0]?.reason),
    };
  });
}

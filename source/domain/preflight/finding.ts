import type { Finding } from './plan.ts';

/** A finding about a node or, without an address, about the cluster. */
export function finding(
  status: Finding['status'],
  reason: string,
  remedy: string | null,
  about: { readonly address?: string; readonly canOverride?: boolean } = {},
): Finding {
  const { address = null, canOverride = false } = about;
  const concerns = address === null ? [] : [address];
  return { status, reason, remedy, address, concerns, canOverride, isOverridden: false };
}

/** A blocker whose remedy also says how to override it. */
export function overridable(reason: string, fix: string, node: { address: string; name: string }): Finding {
  const offer = `type ${node.name} to continue anyway`;
  const remedy = fix.endsWith('.') ? `${fix} Or ${offer}.` : `${fix}, or ${offer}`;
  return { ...finding('blocked', reason, remedy, { address: node.address, canOverride: true }), fix };
}

/** A finding about the whole path. It belongs to no node, so it cannot be overridden. */
export const blocked = (reason: string, remedy: string | null) => finding('blocked', reason, remedy);
export const warning = (reason: string, remedy: string | null) => finding('warning', reason, remedy);

/** The latest change of one part of a node, other than its Talos version and its machine config. */
export type SetupChange = { readonly at: number } & (
  | { readonly part: 'extensions'; readonly lost: readonly string[]; readonly gained: readonly string[] }
  | { readonly part: 'address' | 'kubelet'; readonly from: string; readonly to: string }
);

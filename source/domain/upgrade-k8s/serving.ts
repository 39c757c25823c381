/** What the API server of one control plane answers at `/readyz`. */
export type Readyz =
  | { readonly kind: 'serving' }
  /** It responds, and is not ready. `checks`: those that fail, e.g. "etcd". */
  | { readonly kind: 'failing'; readonly checks: readonly string[] }
  /** No response: it is down, or this computer cannot reach it. */
  | { readonly kind: 'silent'; readonly problem: string }
  /** There is no kubeconfig, or a certificate is refused. That says nothing about the server. */
  | { readonly kind: 'unasked'; readonly problem: string };

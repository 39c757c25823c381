export interface ApiCallLimits {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

/** talosctl stops dialling after 20 s, so a call that takes longer is either connected or stuck. */
export const defaultCallTimeoutMs = 25_000;

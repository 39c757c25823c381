export interface ApiCallLimits {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

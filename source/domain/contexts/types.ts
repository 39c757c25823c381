import type { Health } from '../cluster/status/health.ts';

/** The verdict on a cluster, as its live view gives it. */
export type ContextCheck =
  | { readonly kind: 'checking' }
  | { readonly kind: 'unknown'; readonly reason: string }
  | {
      readonly kind: 'checked';
      readonly health: Health;
      /** The first problem, or that there is none. */
      readonly summary: string;
      /** It has a problem that is neither muted nor planned. */
      readonly isAlarm: boolean;
      readonly kubernetesVersions: readonly string[];
      /** The Talos versions are sorted oldest first. */
      readonly versions: readonly string[];
    };

export interface ContextEntry {
  /** The name is raw text from the talosconfig, so sanitise it before showing it. */
  readonly name: string;
  readonly isCurrent: boolean;
  readonly endpoints: readonly string[];
  readonly nodes: readonly string[];
  /** The expiry time of the client certificate in ms since the epoch, or null if unknown. */
  readonly certificateNotAfter: number | null;
  /** This flag and `readOnly` come from config.json. */
  readonly production: boolean;
  readonly readOnly: boolean;
  /** The reason why the context cannot be opened, or null if it can. */
  readonly problem: string | null;
  readonly check: ContextCheck;
}

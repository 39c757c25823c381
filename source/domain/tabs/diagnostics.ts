/** A diagnostic is a problem that Talos 1.8 or later reports through `talosctl get diagnostics`. */
export interface Diagnostic {
  /** An example is "kubelet-csr". */
  readonly id: string;
  readonly message: string;
  readonly details: readonly string[];
  /** When Talos first reported it, if known, by the machine's clock, in ms since the epoch. */
  readonly since?: number | null;
}

/**
 * Follows `DocumentationURL` in pkg/machinery/resources/runtime/diagnostic.go. Returns null if the ID cannot be part of
 * a URL.
 */
export const getDiagnosticDocsUrl = ({ id }: Diagnostic): string | null =>
  /^[\w.-]+$/.test(id) ? `https://talos.dev/diagnostic/${id}` : null;

/** Above this share of used memory, the kernel will kill processes sooner or later. */
const fullMemoryThreshold = 0.95;

export const isMemoryFull = (usedBytes: number, totalBytes: number): boolean =>
  totalBytes > 0 && usedBytes / totalBytes >= fullMemoryThreshold;

const byteUnits = ['B', 'kB', 'MB', 'GB', 'TB'];

const sizePattern = /^(?<amount>\d+(?:\.\d+)?(?:e-?\d+)?) ?(?:(?<prefix>[kmgtpe])(?<binary>i)?)?b?$/i;

/** Parses a size such as "59 MB", "10GiB", "2Gi" or "129e6" into bytes. Returns null for any other text. */
export function parseSize(text: string): number | null {
  const { amount, prefix, binary } = sizePattern.exec(text)?.groups ?? {};
  if (amount === undefined) return null;
  if (prefix === undefined) return Number(amount);
  const power = 'kmgtpe'.indexOf(prefix.toLowerCase()) + 1;
  return Math.round(Number(amount) * (binary ? 1024 : 1000) ** power);
}

/** Formats a size as talosctl does, with one decimal below ten: "59 MB", "2.1 GB". */
export function formatBytes(bytes: number): string {
  const power = bytes < 1000 ? 0 : Math.min(byteUnits.length - 1, Math.floor(Math.log10(bytes) / 3));
  const size = bytes / 1000 ** power;
  // Round up to the next unit: 999 600 bytes is 1.0 MB.
  if (size >= 999.5 && power < byteUnits.length - 1) return `1.0 ${byteUnits[power + 1]}`;
  return `${size < 9.95 && power > 0 ? size.toFixed(1) : Math.round(size)} ${byteUnits[power]}`;
}

const bytesPerGibibyte = 1024 ** 3;

/** Formats a memory size, e.g. "7.6 GiB". Memory is sold and shown in powers of two. */
export function formatGibibytes(bytes: number): string {
  const size = bytes / bytesPerGibibyte;
  return `${size < 10 && !Number.isInteger(size) ? size.toFixed(1) : Math.round(size)} GiB`;
}

/** Uses Kubernetes' binary units, e.g. "236 MiB". */
export function formatMemory(bytes: number): string {
  if (bytes > 0 && bytes < 1000 * 1024) return `${Math.ceil(bytes / 1024)} KiB`;
  return bytes < 1000 * 1024 ** 2 ? `${Math.round(bytes / 1024 ** 2)} MiB` : formatGibibytes(bytes);
}

import { proxyFromEnvironment } from '../../kubernetes/proxy.ts';
import { tunnelThrough } from '../../kubernetes/tunnel.ts';
import { readFingerprint } from '../../talosctl/maintenance.ts';

export const withApiPort = (address: string): string => `${address.includes(':') ? `[${address}]` : address}:50000`;

/** talosctl on this machine follows HTTPS_PROXY. Read in another way, the fingerprint could be that of another machine. */
export async function readFingerprintHere(address: string, signal: AbortSignal): Promise<string | null> {
  let dial: Parameters<typeof readFingerprint>[2];
  try {
    const server = new URL(`https://${withApiPort(address)}`);
    const proxy = proxyFromEnvironment(server, process.env);
    dial = proxy && (async () => tunnelThrough(proxy, server, (what) => new Error(what)));
  } catch {
    // talosctl reports an address or a proxy that is not valid.
    return null;
  }
  return readFingerprint(address, signal, dial);
}

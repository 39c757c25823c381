import { getProxyFromEnvironment } from '../../kubernetes/client/proxy.ts';
import { openProxyTunnel } from '../../kubernetes/client/tunnel.ts';
import { fetchCertFingerprint } from '../../talosctl/maintenance.ts';

export const withApiPort = (address: string): string => `${address.includes(':') ? `[${address}]` : address}:50000`;

/** This follows HTTPS_PROXY as the local talosctl does, because another route could lead to another machine. */
export async function readFingerprintLocally(address: string, signal: AbortSignal): Promise<string | null> {
  let dial: Parameters<typeof fetchCertFingerprint>[2];
  try {
    const server = new URL(`https://${withApiPort(address)}`);
    const proxy = getProxyFromEnvironment(server, process.env);
    dial = proxy && (async () => openProxyTunnel(proxy, server, (reason) => new Error(reason)));
  } catch {
    // talosctl will report the invalid address or proxy.
    return null;
  }
  return fetchCertFingerprint(address, signal, dial);
}

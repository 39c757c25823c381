import { X509Certificate } from 'node:crypto';
import { minuteMs } from '../../domain/base/duration.ts';
import type { ReadResult } from '../../domain/base/freshness.ts';
import type { SecretKubeconfig } from '../../kubernetes/client/requests.ts';
import { cancelledFailure } from '../../talosctl/runner.ts';
import { raceWithAbort } from '../pause.ts';

/** A node signs a new certificate for each kubeconfig, so everything shares one. It is only ever kept in memory. */
export interface KeptKubeconfig {
  read(controlPlanes: readonly string[], signal: AbortSignal): Promise<ReadResult<string>>;
  /** Reports a failed request. The cause may be an expired certificate, a new CA or a new endpoint. */
  doubt(): void;
  forget(): void;
}

/** While Kubernetes is down, the kubeconfig is fetched again at most this often. */
const minAgeMs = minuteMs;

/** `cluster.adminKubeconfig.certLifetime` can be shorter than a run. */
function getExpiry(kubeconfig: string): number {
  try {
    const pem = Buffer.from(/client-certificate-data: *(\S+)/.exec(kubeconfig)?.[1] ?? '', 'base64');
    return Date.parse(new X509Certificate(pem).validTo);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}

interface Fetch {
  readonly at: number;
  readonly result: Promise<ReadResult<string>>;
  /** The first caller's. */
  readonly signal: AbortSignal;
}

export function keepKubeconfig(fetchKubeconfig: KeptKubeconfig['read']): KeptKubeconfig {
  let kept: Fetch | null = null;
  let expiresAt = Number.POSITIVE_INFINITY;

  function doubt(): void {
    if (kept && Date.now() - kept.at >= minAgeMs) kept = null;
  }

  async function read(controlPlanes: readonly string[], signal: AbortSignal): Promise<ReadResult<string>> {
    if (Date.now() > expiresAt - minAgeMs) doubt();
    if (kept === null) {
      const result = fetchKubeconfig(controlPlanes, signal).then((fetched) => {
        if ('value' in fetched) expiresAt = getExpiry(fetched.value);
        else if (kept?.result === result) kept = null;
        return fetched;
      });
      kept = { at: Date.now(), result, signal };
    }
    const shared = kept;
    const result = (await raceWithAbort(shared.result, signal)) ?? { problem: cancelledFailure };
    const isAbandoned = 'problem' in result && shared.signal.aborted && !signal.aborted;
    return isAbandoned ? read(controlPlanes, signal) : result;
  }

  return {
    read,
    doubt,
    forget() {
      kept = null;
    },
  };
}

/** Returns the work's result, or the reason why there is no kubeconfig. The work's errors are thrown. */
export type KubeconfigLender = <T>(
  work: (kubeconfig: SecretKubeconfig) => Promise<T>,
  signal: AbortSignal,
) => Promise<ReadResult<T>>;

/** After a failure, the next call gets a new kubeconfig, as the certificate or the endpoint may have changed. */
export const createKubeconfigLender =
  (read: (signal: AbortSignal) => Promise<ReadResult<string>>, doubt: KeptKubeconfig['doubt']): KubeconfigLender =>
  async (work, signal) => {
    const kubeconfig = await read(signal);
    if ('problem' in kubeconfig) return kubeconfig;
    try {
      return { value: await work(() => kubeconfig.value) };
    } catch (error) {
      if (!signal.aborted) doubt();
      throw error;
    }
  };

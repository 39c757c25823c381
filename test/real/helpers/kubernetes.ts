import { writeFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { join } from 'node:path';
import { type Authority, createAuthority } from './certificates.ts';
import { type Access, type RawAnswer, rawRequest, realKubeconfig } from './client.ts';
import { type RealEtcd, startEtcd } from './etcd.ts';
import { freePort, type RealServer, startServer } from './server.ts';

export interface KubernetesOptions {
  /** More flags for kube-apiserver; a later flag overrides an earlier one. */
  readonly apiServerFlags?: readonly string[];
  /** The controllers to run, as in `--controllers`, e.g. "disruption". Without any, no controller manager starts. */
  readonly controllers?: readonly string[];
  readonly hasScheduler?: boolean;
}

export interface RealKubernetes {
  readonly etcd: RealEtcd;
  readonly authority: Authority;
  /** As the admin, who is in system:masters like the one of Talos. */
  readonly access: Access;
  readonly kubeconfig: string;
  readonly apiServer: RealServer;
  /** As the admin; returns whatever the server answers. */
  readonly request: (method: string, path: string, body?: object) => Promise<RawAnswer>;
  /** The same, but it returns the body, and throws unless the server accepts the request. */
  readonly must: <T = unknown>(method: string, path: string, body?: object) => Promise<T>;
  /** Starts one more API server with the same CA and etcd. It does not wait, because a test may want one that never serves. */
  readonly startApiServer: (flags?: readonly string[]) => Promise<{ server: RealServer; access: Access }>;
  readonly stop: () => Promise<void>;
}

/** The names in the API servers' certificate, beside 127.0.0.1. No DNS server knows the second. */
const serverNames = ['kubernetes', 'api.cluster.test'];

function writePrivate({ directory }: RealEtcd, name: string, text: string): string {
  const path = join(directory, name);
  writeFileSync(path, text, { mode: 0o600 });
  return path;
}

function apiServerFlagsFor(etcd: RealEtcd, authority: Authority): readonly string[] {
  const serving = authority.server(serverNames);
  const key = writePrivate(etcd, 'server.key', serving.key);
  return [
    `--etcd-servers=${etcd.url}`,
    '--bind-address=127.0.0.1',
    // Kubernetes does not publish a loopback address as the endpoint of its own service.
    '--advertise-address=127.0.0.1',
    '--endpoint-reconciler-type=none',
    '--service-cluster-ip-range=10.96.0.0/24',
    `--client-ca-file=${writePrivate(etcd, 'ca.crt', authority.certificate)}`,
    `--tls-cert-file=${writePrivate(etcd, 'server.crt', serving.certificate)}`,
    `--tls-private-key-file=${key}`,
    '--service-account-issuer=https://kubernetes',
    `--service-account-key-file=${key}`,
    `--service-account-signing-key-file=${key}`,
    // These two as on Talos.
    '--anonymous-auth=false',
    '--authorization-mode=Node,RBAC',
    // Otherwise each pod needs a service account, which a controller would have to create.
    '--disable-admission-plugins=ServiceAccount',
  ];
}

/**
 * Starts etcd, kube-apiserver and the requested controllers on 127.0.0.1, and waits until the API serves. Nothing
 * runs pods: the test does that, with `kubelet.ts`.
 */
export async function startKubernetes(options: KubernetesOptions = {}): Promise<RealKubernetes> {
  const { apiServerFlags = [], controllers = [], hasScheduler = false } = options;
  const etcd = await startEtcd();
  const authority = createAuthority();
  const user = authority.client('admin', 'system:masters');
  const usual = apiServerFlagsFor(etcd, authority);
  const servers: RealServer[] = [];

  async function startApiServer(flags: readonly string[] = []) {
    const port = await freePort();
    const server = startServer('kube-apiserver', [...usual, `--secure-port=${port}`, ...flags]);
    servers.push(server);
    return { server, access: { url: `https://127.0.0.1:${port}`, authority: authority.certificate, user } };
  }

  async function stop(): Promise<void> {
    await Promise.all(servers.map((server) => server.stop()));
    await etcd.stop();
  }

  const { server: apiServer, access } = await startApiServer(apiServerFlags);
  const kubeconfig = realKubeconfig(access);
  // Tests with a scheduler or controllers send thousands of requests.
  const agent = hasScheduler || controllers.length > 0 ? new Agent({ keepAlive: true }) : undefined;
  const request: RealKubernetes['request'] = (...args) => rawRequest({ ...access, agent }, ...args);
  async function must<T>(method: string, path: string, body?: object): Promise<T> {
    const { status, body: answer } = await request(method, path, body);
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${JSON.stringify(answer)}`);
    return answer as T;
  }

  try {
    for (const path of ['/readyz', '/api/v1/namespaces/default'])
      await apiServer.until(async () => (await request('GET', path)).status === 200);
  } catch (error) {
    await stop();
    throw error;
  }
  const common = [
    `--kubeconfig=${writePrivate(etcd, 'kubeconfig', kubeconfig)}`,
    '--leader-elect=false',
    '--secure-port=0',
  ];
  if (hasScheduler) servers.push(startServer('kube-scheduler', [...common, '--kube-api-qps=1000']));
  if (controllers.length > 0) {
    const flags = [
      ...common,
      `--controllers=${controllers.join(',')}`,
      // Its default is a directory of the system, which it would create.
      `--flex-volume-plugin-dir=${join(etcd.directory, 'volume-plugins')}`,
    ];
    servers.push(startServer('kube-controller-manager', flags));
  }
  return { etcd, authority, access, kubeconfig, apiServer, request, must, startApiServer, stop };
}

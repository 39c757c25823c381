import type { ApiServerProberOptions } from '../state/health/probe-api-servers.ts';
import { type Transport, withDialer } from './transport.ts';

/** Checks whether one API server is ready, through the jump host if any. TLS and HTTP load on first use. */
export const createReadyzChecker =
  (transport: Transport): ApiServerProberOptions['requestReadyz'] =>
  async (kubeconfig, server, limits) =>
    (await import('../kubernetes/readyz.ts')).checkReadyz(kubeconfig, server, withDialer(transport, limits));

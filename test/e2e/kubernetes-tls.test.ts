import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { getPracticePaths } from '../../source/simulator/practice/practice-folder.ts';
import { kubeconfigOf, openApiServer, pem } from '../helpers/api-server.ts';
import { closeLabs, openLab } from '../helpers/lab.ts';

afterAll(closeLabs);

// The practice cluster's own API has no TLS, and its talosconfig no certificate: real ones have both.
it('lists nodes from an API server that requires a client certificate', async () => {
  const lab = openLab();
  const node = { metadata: { name: 'm1mac' }, spec: {}, status: {} };
  const { port, requests } = await openApiServer((_, response) => {
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ kind: 'NodeList', metadata: {}, items: [node] }));
  });
  const { talosconfig, kubeconfig } = getPracticePaths(lab.practice.directory);
  const certificate = Buffer.from(pem('talos-client.crt')).toString('base64');
  writeFileSync(talosconfig, readFileSync(talosconfig, 'utf8').replace(/crt: .*/, `crt: ${certificate}`));
  writeFileSync(kubeconfig, kubeconfigOf({ server: `https://127.0.0.1:${port}` }));
  const { exitCode, stdout } = await lab.run('cordon', 'm1mac', '--dry-run');
  expect(requests).toContain('/api/v1/nodes?limit=250');
  expect(stdout).toContain('same as: kubectl cordon m1mac');
  expect(exitCode).toBe(0);
});

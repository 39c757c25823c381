import { startKubernetes } from './kubernetes.ts';

// For the test that nothing outlives a killed test run: prints what it has started, and stays.
const { etcd, apiServer } = await startKubernetes();
const started = { pids: [etcd.server.pid, apiServer.pid], directory: etcd.directory };
process.stdout.write(`${JSON.stringify(started)}\n`);
// Its standard input closes if the test itself is killed.
process.stdin.on('end', () => process.exit()).resume();

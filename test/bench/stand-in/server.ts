/**
 * The cluster behind the stand-in for talosctl: `node server.ts SOCKET`. It runs each command line that client.cjs
 * sends, in one process, as Talos itself would answer: what it costs is not talosctl's.
 */
import { createServer, type Socket } from 'node:net';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { executeTalosctl } from '../../../source/simulator/execute.ts';
import {
  openPracticeEnvironment,
  practiceFolderEnvName,
  readScenario,
} from '../../../source/simulator/practice/practice-folder.ts';

const [socketPath = ''] = process.argv.slice(2);
const directory = process.env[practiceFolderEnvName] ?? '';
const scenario = readScenario(directory);

async function serve(socket: Socket, argv: readonly string[]): Promise<void> {
  const send = (kind: 'out' | 'err' | 'exit', value: string | number): void => {
    if (!socket.destroyed) socket.write(`${JSON.stringify([kind, value])}\n`);
  };
  const exitCode = await executeTalosctl(argv, {
    ...openPracticeEnvironment(directory, scenario, undefined),
    stdout: (text) => send('out', text),
    stderr: (text) => send('err', text),
    wait: (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds)),
    pause: (milliseconds) => new Promise((resolve) => setTimeout(() => resolve(!socket.destroyed), milliseconds)),
  });
  send('exit', exitCode);
  socket.end();
}

createServer((socket) => {
  socket.on('error', () => {});
  createInterface(socket).once('line', (line) => void serve(socket, JSON.parse(line) as string[]));
}).listen(socketPath, () => process.stdout.write('listening\n'));

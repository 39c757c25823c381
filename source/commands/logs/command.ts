import { defineCommand, type Values } from '../command.ts';
import { listOf } from '../usage.ts';

const options = {
  service: {
    type: 'string',
    short: 's',
    multiple: true,
    value: 'SERVICE,…',
    help: 'services, e.g. kubelet or etcd; repeatable',
  },
  dmesg: { type: 'boolean', help: 'kernel messages' },
  previous: { type: 'boolean', help: 'kernel messages of the boot before this one' },
  events: { type: 'boolean', help: 'runtime events' },
  container: {
    type: 'string',
    short: 'k',
    multiple: true,
    value: 'ID,…',
    help: 'Kubernetes containers: any part of NAMESPACE/POD',
  },
  grep: { type: 'string', value: 'REGEX', help: 'only matching lines; lower case matches both cases' },
  level: {
    type: 'string',
    value: 'LEVEL',
    choices: ['debug', 'info', 'warn', 'error', 'fatal'],
    help: 'this level and worse: debug, info, warn, error, fatal',
  },
  since: { type: 'string', value: 'TIME', help: '10m, 2h30m, 04:20 or 2026-11-23T04:20Z' },
  until: { type: 'string', value: 'TIME', help: 'no lines written after this time' },
  tail: { type: 'string', value: 'N', help: 'the last N lines of each log' },
  follow: { type: 'boolean', short: 'f', help: 'keep printing new lines until Ctrl+C' },
  raw: { type: 'boolean', help: 'raw lines, on a terminal too' },
} as const;

function read(values: Values<typeof options>, words: readonly string[]) {
  return {
    /** Names or addresses. None: all nodes. */
    nodes: listOf(words) ?? [],
    services: listOf(values.service) ?? [],
    /** IDs of Kubernetes containers, or parts of them. */
    containers: listOf(values.container) ?? [],
    kernel: values.dmesg === true,
    previous: values.previous === true,
    events: values.events === true,
    grep: values.grep ?? null,
    level: values.level ?? null,
    since: values.since ?? null,
    until: values.until ?? null,
    tail: values.tail ?? null,
    follow: values.follow === true,
    raw: values.raw === true,
  };
}

/** Which lines `talos-tui logs` prints, as typed. */
export type LogsRequest = Readonly<ReturnType<typeof read>>;

export const logs = defineCommand({
  name: 'logs',
  group: 'cluster',
  words: '[NODE…]',
  summary: 'print the lines of several logs, merged by time',
  options,
  refusesOnce: null,
  read,
  run: async (program, request, shutdown) => (await import('./run.ts')).runLogs(program, request, shutdown),
});

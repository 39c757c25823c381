import { isNodeSelector } from '../../domain/cluster/inventory/selection.ts';
import { builtInTalosServices, isHostedLogName, logsWithoutService, staticPodNames } from '../../domain/logs/source.ts';
import { defineCommand, type OptionValues, type SharedValues } from '../command.ts';
import { parseNodeArguments, splitCommaLists } from '../usage.ts';

const logsOptions = {
  service: {
    type: 'string',
    short: 's',
    multiple: true,
    value: 'SERVICE,…',
    help: 'service logs, e.g. kubelet or etcd; repeatable',
  },
  dmesg: { type: 'boolean', help: 'kernel messages' },
  previous: { type: 'boolean', help: 'the previous boot’s kernel messages; with -k, the exited container' },
  events: { type: 'boolean', help: 'runtime events' },
  container: {
    type: 'string',
    short: 'k',
    multiple: true,
    value: 'ID,…',
    help: 'container logs: deploy/NAME, pod/NAME, ns/NAME, or any part of NAMESPACE/POD',
  },
  selector: {
    type: 'string',
    short: 'l',
    multiple: true,
    value: 'SELECTOR',
    help: 'logs of the pods with these labels, e.g. app=web,tier!=db; narrows -k',
  },
  all: { type: 'boolean', help: 'every service, kernel messages and runtime events' },
  grep: { type: 'string', value: 'REGEX', help: 'only matching lines (smart case)' },
  exclude: { type: 'string', multiple: true, value: 'REGEX', help: 'leave out matching lines; repeatable' },
  around: { type: 'string', short: 'C', value: 'N', help: 'also print N lines before and after each match' },
  level: {
    type: 'string',
    value: 'LEVEL',
    choices: ['debug', 'info', 'warn', 'error', 'fatal'],
    help: 'the minimum level: debug, info, warn, error or fatal',
  },
  since: {
    type: 'string',
    value: 'TIME',
    help: 'only lines since this time, e.g. 10m, 2h30m, 04:20 or 2026-11-23T04:20Z',
  },
  until: { type: 'string', value: 'TIME', help: 'only lines up to this time' },
  tail: { type: 'string', value: 'N', help: 'only the last N matching lines of each log' },
  follow: { type: 'boolean', short: 'f', help: 'keep printing new lines until Ctrl+C' },
  raw: { type: 'boolean', help: 'do not format the lines, even on a terminal' },
  patterns: { type: 'boolean', help: 'print each repeated message once, with its count' },
  sort: {
    type: 'string',
    value: 'ORDER',
    choices: ['newest', 'frequent', 'rarest'],
    help: 'order of --patterns: newest (default), frequent or rarest',
  },
  'new-since': {
    type: 'string',
    value: 'TIME',
    help: 'mark patterns that began after this time; with --dmesg, also: boot',
  },
} as const;

type LogsOptionValues = OptionValues<typeof logsOptions> & SharedValues;

/** Picks the service names from words such as `kubelet -n ryzen`. Returns none if an option already selects a log. */
function pickServiceNames(words: readonly string[], values: LogsOptionValues): readonly string[] {
  const { all, service, container, selector, dmesg, events, previous } = values;
  if (all || service || container || selector || dmesg || events || previous) return [];
  if (values.nodes) return words.filter((word) => !isNodeSelector(word));
  const known = [...builtInTalosServices, ...logsWithoutService, ...staticPodNames, 'sandboxd'];
  return words.filter((word) => known.includes(word) || word.startsWith('ext-') || isHostedLogName(word));
}

function parseLogsRequest(values: LogsOptionValues, typed: readonly string[]) {
  const words = parseNodeArguments(typed);
  const services = pickServiceNames(words, values);
  return {
    /** Node names or addresses. An empty list means all nodes. */
    nodes: words.filter((word) => !services.includes(word)),
    services: splitCommaLists(values.service) ?? services,
    /** Workloads, pods, namespaces, or full or partial IDs of containers. */
    containers: splitCommaLists(values.container) ?? [],
    ...(values.selector && { selector: values.selector.join(',') }),
    kernel: values.dmesg === true,
    previous: values.previous === true,
    events: values.events === true,
    grep: values.grep ?? null,
    ...(values.all && { all: true }),
    ...(values.exclude && { exclude: values.exclude }),
    ...(values.around !== undefined && { around: values.around }),
    level: values.level ?? null,
    since: values.since ?? null,
    until: values.until ?? null,
    tail: values.tail ?? null,
    follow: values.follow === true,
    raw: values.raw === true,
    patterns: values.patterns === true,
    sort: values.sort ?? null,
    newSince: values['new-since'] ?? null,
  };
}

export type LogsRequest = Readonly<ReturnType<typeof parseLogsRequest>>;

export const logsCommand = defineCommand({
  name: 'logs',
  group: 'cluster',
  text: '[NODE…]',
  summary: 'print logs from one or more nodes, merged by time',
  details:
    'Choose logs with --service, --dmesg, --events, --container, --selector or --all. You can also name a service directly, as with talosctl: logs kubelet -n NODE.\nA workload is [NAMESPACE/]KIND/NAME[:CONTAINER], where KIND is deploy, sts, ds, job, cronjob or pod. Its pods are those that it owns; if Kubernetes cannot be read, their names decide. A selector is written as for kubectl, and needs Kubernetes. With --follow, new pods are followed too, up to 50 containers at once.\nSee also: talos-tui docs logs',
  options: logsOptions,
  refusesOnce: null,
  read: parseLogsRequest,
  run: async (program, request, shutdown) => (await import('./run.ts')).runLogs(program, request, shutdown),
});

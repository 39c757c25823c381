/** For each command with JSON output, the arguments that make a practice cluster fill as many of its fields as possible. */
export const jsonSamples: Readonly<Record<string, string>> = {
  nodes: '--demo=storage --fault etcd-alarm:intel --fault node-refused:m1mac --fault volume-faulted',
  doctor: '--demo --fault service-failed:intel',
  timeline: '--demo',
  logs: '--demo -s etcd --tail 1 -n 192.168.1.101',
  'logs --patterns': '--demo -s etcd --tail 1 -n 192.168.1.101',
  etcd: '--demo --fault etcd-alarm:intel',
  'etcd snapshot': 'sample.db --demo',
  apps: 'postgres --demo',
  drift: '--demo',
  'upgrade --dry-run': '--demo --to 1.13 --fault cordoned:intel',
  extensions: '--demo',
  'apply --dry-run': 'intel --demo',
  'reboot --dry-run': 'intel --demo --fault node-refused:m1mac',
};

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** The field names of every object in a value, by its path as jq writes it, e.g. `.nodes[].memory`. */
export function fieldsByPath(value: unknown): ReadonlyMap<string, ReadonlySet<string>> {
  const found = new Map<string, Set<string>>();
  const visit = (one: unknown, path: string): void => {
    // A log line's fields are the application's, and a node's labels are the user's.
    if (path === '.fields' || path.endsWith('.labels')) return;
    if (Array.isArray(one)) for (const item of one) visit(item, `${path}[]`);
    else if (isObject(one)) {
      const key = path || '.';
      found.set(key, new Set([...(found.get(key) ?? []), ...Object.keys(one)]));
      for (const [name, inner] of Object.entries(one)) visit(inner, `${path}.${name}`);
    }
  };
  visit(value, '');
  return found;
}

/** The section of the manual about one command's output. */
export function jsonSection(command: string, output: unknown): string {
  const rows = [...fieldsByPath(output)]
    .filter(([, names]) => names.size > 0)
    .map(([path, names]) => `- \`${path}\`: ${[...names].join(', ')}`);
  return `### ${command}\n\n${rows.join('\n')}`;
}

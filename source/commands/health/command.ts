import { defineCommand } from '../command.ts';
import { rejectExtraArguments, usageError } from '../usage.ts';

export const healthCliCommand = defineCommand({
  name: 'health',
  group: 'cluster',
  summary: 'run the cluster health checks',
  details:
    'Shows the health that Talos reports, then the result of each talosctl health check. It skips those while a node is silent.',
  options: {
    talos: { type: 'boolean', help: 'skip talosctl health, which waits for Kubernetes' },
    metrics: { type: 'boolean', help: 'print the verdict for Prometheus, without talosctl health, and exit with 0' },
  },
  read({ talos = false, metrics = false, json }, words) {
    rejectExtraArguments('health', words, ', because it checks the whole cluster');
    if (metrics && json) throw usageError('use either --metrics or --json');
    return { talosOnly: talos, metrics };
  },
  async run(program, { talosOnly, metrics }, shutdown) {
    if (metrics) return (await import('./metrics.ts')).printHealthMetrics(program, shutdown);
    return (await import('./run.ts')).runHealthCommand(program, talosOnly, shutdown);
  },
});

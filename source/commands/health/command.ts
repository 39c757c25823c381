import { defineCommand } from '../command.ts';
import { rejectExtraArguments } from '../usage.ts';

export const healthCliCommand = defineCommand({
  name: 'health',
  group: 'cluster',
  summary: 'run the cluster health checks',
  details:
    'Shows the health that Talos reports, then the result of each talosctl health check. It skips those while a node is silent.',
  options: {
    talos: { type: 'boolean', help: 'skip talosctl health, which waits for Kubernetes' },
  },
  read({ talos = false }, words) {
    rejectExtraArguments('health', words, ', because it checks the whole cluster');
    return { talosOnly: talos };
  },
  run: async (program, { talosOnly }, shutdown) =>
    (await import('./run.ts')).runHealthCommand(program, talosOnly, shutdown),
});

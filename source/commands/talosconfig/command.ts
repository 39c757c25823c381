import { talosRoles } from '../../domain/roles.ts';
import { defineCommand } from '../command.ts';
import { oneOf, refuseWords, usage } from '../usage.ts';

export const talosconfig = defineCommand({
  name: 'talosconfig',
  group: 'setup',
  summary: 'make a new talosconfig from the secrets of the cluster',
  details:
    'For one that has expired or is lost. Without --from it uses the secrets in your folder of machine configurations. It replaces only the credentials of one context of this cluster. It keeps their role, the current context and a copy of the old file.',
  options: {
    from: {
      type: 'string',
      value: 'FILE',
      help: 'secrets.yaml, or the configuration of a control plane',
    },
    roles: {
      type: 'string',
      value: 'ROLE,…',
      help: 'e.g. os:reader; default: as before, or os:admin',
    },
  },
  read({ from, roles }, words) {
    refuseWords('talosconfig', words, '; name the secrets with --from FILE');
    if (from === '') throw usage('--from needs a non-empty path');
    const named = roles?.split(',').flatMap((role) => oneOf('roles', role.trim(), talosRoles) ?? []);
    return { from: from ?? null, roles: named ? [...new Set(named)] : null };
  },
  run: async (program, request, shutdown) =>
    (await import('./run.ts')).runTalosconfig(program, request, shutdown),
});

import { talosRoles } from '../../domain/talos/roles.ts';
import { defineCommand } from '../command.ts';
import { parseOptionChoice, rejectExtraArguments } from '../usage.ts';

export const talosconfigCliCommand = defineCommand({
  name: 'talosconfig',
  group: 'setup',
  summary: 'renew the talosconfig from the cluster’s secrets',
  details:
    'Use this command if your talosconfig has expired or is lost. It replaces only the credentials of one context of this cluster. The role and the current context stay the same, and the old file is kept as a backup.',
  options: {
    from: {
      type: 'string',
      value: 'FILE',
      help: 'secrets.yaml or a control plane’s configuration; default: the secrets in your configuration files',
    },
    roles: {
      type: 'string',
      value: 'ROLE,…',
      help: 'the roles to grant, e.g. os:reader; default: the previous roles, or os:admin',
    },
  },
  read({ from, roles }, words) {
    rejectExtraArguments('talosconfig', words, '; set the secrets file with --from FILE');
    const named = roles?.split(',').flatMap((role) => parseOptionChoice('roles', role.trim(), talosRoles) ?? []);
    return { from: from ?? null, roles: named ? [...new Set(named)] : null };
  },
  run: async (program, request, shutdown) => (await import('./run.ts')).runTalosconfig(program, request, shutdown),
});

import { getHostEnv } from '../../config/paths.ts';
import { buildConfigNewArgs, talosconfigPlaceholder } from '../../domain/advice/actions.ts';
import { quoteForShell } from '../../domain/base/shell-quote.ts';
import { createCertificateRenewer } from '../../state/certificate/renewal.ts';
import { describeFileError, formatDisplayPath } from '../../text/file-text.ts';
import type { CertificateSource } from '../../ui/core/data-sources.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { isTalosconfigOnJumpHost } from '../contexts/other-contexts.ts';
import type { Engine } from '../engine.ts';
import { createFileWriters } from '../file-writers.ts';

/** Returns why the talosconfig cannot be replaced from this computer, or null if it can. */
function findRenewalBlocker({ settings }: Pick<ClusterSetup, 'settings'>): string | null {
  if (isTalosconfigOnJumpHost(settings)) return 'the talosconfig is on the jump host';
  return settings.certificateNotAfter === null ? 'this talosconfig has no client certificate' : null;
}

/** Provides the client certificate of the talosconfig in use, and its renewal. */
export function openCertificateSource(
  { store: cluster, feed: channel, client, beforeStop }: Engine,
  setup: ClusterSetup,
): CertificateSource {
  const { settings, practiceConfiguration } = setup;
  const { talosconfig, context } = settings;
  if (!talosconfig || context === null) throw new Error('no talosconfig');
  const renewal = createCertificateRenewer({
    cluster,
    channel,
    client,
    talosconfig: talosconfig.path,
    // This is imported lazily, because it is only needed once a year.
    replaceIn: async (text, certificate) =>
      (await import('../../config/edit-talosconfig.ts')).withNewCertificate(text, context, certificate),
    writers: createFileWriters(setup.stateFolder),
    describeFileError,
  });
  beforeStop(renewal.close);
  return {
    getState: renewal.getState,
    subscribe: renewal.subscribe,
    file: formatDisplayPath(talosconfig.path, getHostEnv().homeDirectory),
    blocker: () => findRenewalBlocker(setup),
    recoveryCommand() {
      const folder = practiceConfiguration ?? settings.configDirectory;
      const flags = ['--talosconfig', talosconfig.path, '--context', context];
      return quoteForShell(['talos-tui', 'talosconfig', ...flags, ...(folder ? ['--folder', folder] : [])]);
    },
    command() {
      const { endpoint, endpoints, roles } = cluster.getState();
      const node = renewal.controlPlane();
      const via = endpoint ?? endpoints[0];
      if (node === null || via === undefined || roles === null) return null;
      const command = buildConfigNewArgs(roles, talosconfigPlaceholder);
      return { program: settings.talosctlPath, command, endpoint: via, node };
    },
    renew: renewal.start,
    reset: renewal.reset,
  };
}

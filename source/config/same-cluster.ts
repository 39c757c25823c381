import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { SettingsFlags } from './settings.ts';
import type { Talosconfig } from './talosconfig.ts';

export const describeContext = ({ contextName, path }: Pick<Talosconfig, 'contextName' | 'path'>): string =>
  `the context ${sanitizeLine(contextName)} in ${sanitizeLine(path)}`;

const reasonByChange = {
  ca: 'has another CA',
  omni: 'names another cluster of Omni',
  endpoints: 'has the endpoints of another cluster with the same secrets',
} as const;

/** The talosconfig has come to name another cluster. This ends whatever was open for the first one. */
export class ReplacedClusterError extends AppError {
  constructor(path: string, contextName: string, change: keyof typeof reasonByChange) {
    super(
      'configuration',
      `Stopped, because the talosconfig now names another cluster: ${describeContext({ path, contextName })} ${reasonByChange[change]}.`,
      `Put the old file back to go on with the first cluster, or start again for the new one${change === 'ca' ? ' (also after talosctl rotate-ca)' : ''}.`,
    );
  }
}

/** @throws ReplacedClusterError, or an AppError if the file may be only half written */
function assertStillSameCluster(now: Talosconfig, opened: Talosconfig): void {
  if (now.omniCluster !== opened.omniCluster) throw new ReplacedClusterError(now.path, now.contextName, 'omni');
  if (now.clusterKey === opened.clusterKey) return;
  if (!now.lacksCertificate || now.isOmni) throw new ReplacedClusterError(now.path, now.contextName, 'ca');
  throw new AppError('configuration', `There is no certificate in ${describeContext(now)}.`);
}

const fingerprintPattern = /^[\da-f]{8,16}$/;

/** @throws AppError `configuration` if a pasted command was meant for another cluster */
function assertHasFingerprint(talosconfig: Talosconfig, fingerprint: string): void {
  if (!fingerprintPattern.test(fingerprint))
    throw new AppError('configuration', '--ca takes 8 to 16 hexadecimal digits.');
  if (talosconfig.clusterKey?.startsWith(fingerprint)) return;
  throw new AppError(
    'configuration',
    `This command is for another cluster than ${describeContext(talosconfig)}. Nothing was done.`,
    'Run it in the terminal that showed it, or add that cluster’s --talosconfig and --context.',
  );
}

/** @throws AppError `configuration` if the context names another cluster than the flags were given for */
export function assertIntendedCluster(talosconfig: Talosconfig, { opened, ca }: SettingsFlags): void {
  if (opened) assertStillSameCluster(talosconfig, opened);
  if (ca !== undefined) assertHasFingerprint(talosconfig, ca);
}

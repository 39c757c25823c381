import { talosTuiLine } from '../domain/command-line.ts';
import { userKey } from '../domain/own-keys.ts';
import { isDue, type ReleaseNotice } from '../domain/releases/notices.ts';

export const upgradeCommandText = ({ product }: ReleaseNotice): string =>
  talosTuiLine(product === 'Talos' ? 'upgrade' : 'upgrade-k8s');

export const upgradeKeyText = (): string => `press ${userKey('upgrade', 'u')} to plan an upgrade`;

/** Returns one line of command output for each version that is due for an upgrade. */
export const releaseLines = (all: readonly ReleaseNotice[]): readonly string[] =>
  all.filter(isDue).map((one) => `notice: ${one.text}; run: ${upgradeCommandText(one)}`);

import { talosTuiLine } from '../domain/command-line.ts';
import { actionKeyLabel } from '../domain/custom-keys.ts';
import { type ReleaseNotice, shouldShowNotice } from '../domain/releases/notices.ts';

export const upgradeCommandText = ({ product }: ReleaseNotice): string =>
  talosTuiLine(product === 'Talos' ? 'upgrade' : 'upgrade-k8s');

export const upgradeKeyHint = (): string => `press ${actionKeyLabel('upgrade', 'u')} to plan an upgrade`;

export const dueReleaseLines = (all: readonly ReleaseNotice[]): readonly string[] =>
  all.filter(shouldShowNotice).map((one) => `notice: ${one.text}; run: ${upgradeCommandText(one)}`);

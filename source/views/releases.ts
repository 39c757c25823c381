import { talosTuiLine } from '../domain/base/command-line.ts';
import { keyLabel } from '../domain/base/custom-keys.ts';
import { type ReleaseNotice, shouldShowNotice } from '../domain/releases/notices.ts';
import { formatPatchesBehind } from '../domain/releases/version-lag.ts';

export const upgradeCommandText = ({ product }: ReleaseNotice): string =>
  talosTuiLine(product === 'Talos' ? 'upgrade' : 'upgrade-k8s');

export const upgradeKeyHint = (): string => `press ${keyLabel('upgrade', 'u')} to plan an upgrade`;

function shortNoticeText(notice: ReleaseNotice): string {
  const { product, version, notices } = notice;
  if (notices[0] === 'withdrawn') return `${product} ${version} was withdrawn`;
  return `${product} ${version} is ${notices[0] === 'unsupported' ? 'unsupported' : formatPatchesBehind(notice)}`;
}

export const dueReleaseLines = (all: readonly ReleaseNotice[], isFull = false): readonly string[] =>
  all
    .filter(shouldShowNotice)
    .map((one) => `notice: ${isFull ? one.text : shortNoticeText(one)}; run: ${upgradeCommandText(one)}`);

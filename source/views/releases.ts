import { type Advise, openPlan } from '../domain/advice/steps.ts';
import { keyLabel } from '../domain/base/custom-keys.ts';
import { type ReleaseNotice, shouldShowNotice } from '../domain/releases/notices.ts';
import { describeEndOfSupport, formatPatchesBehind } from '../domain/releases/version-lag.ts';

export const upgradeCommandText = ({ product }: ReleaseNotice, advise: Advise): string =>
  advise(openPlan(product === 'Talos' ? 'upgrade' : 'upgrade-k8s'));

export const upgradeKeyHint = (): string => `press ${keyLabel('upgrade', 'u')} to plan an upgrade`;

function shortNoticeText(notice: ReleaseNotice): string {
  const { product, version, minor, notices } = notice;
  if (notices[0] === 'unsupported') return describeEndOfSupport(`${product} ${minor}`);
  return `${product} ${version} ${notices[0] === 'withdrawn' ? 'was withdrawn' : `is ${formatPatchesBehind(notice)}`}`;
}

/** Sums up the notices in one sentence, which is empty if none is due. */
export function summarizeDueReleases(all: readonly ReleaseNotice[]): string {
  const { ended = [], others = [] } = Object.groupBy(all.filter(shouldShowNotice), ({ notices }) =>
    notices[0] === 'unsupported' ? 'ended' : 'others',
  );
  const minors = [...new Set(ended.map(({ product, minor }) => `${product} ${minor}`))].join(' and ');
  return [...others.map(shortNoticeText), ...(minors === '' ? [] : [describeEndOfSupport(minors)])].join('; ');
}

export const dueReleaseLines = (advise: Advise, all: readonly ReleaseNotice[], isFull = false): readonly string[] => {
  // Two patches of one minor have the same end of support.
  const getKey = ({ product, version, minor, notices }: ReleaseNotice): string =>
    `${product} ${!isFull && notices[0] === 'unsupported' ? minor : version}`;
  const due = new Map(all.filter(shouldShowNotice).map((notice) => [getKey(notice), notice]));
  return [...due.values()].map(
    (notice) => `notice: ${isFull ? notice.text : shortNoticeText(notice)}; run: ${upgradeCommandText(notice, advise)}`,
  );
};

/** A list of nodes mentions only missing patches and withdrawn releases. The end of support is left to the doctor. */
export const duePatchLines = (all: readonly ReleaseNotice[], advise: Advise): readonly string[] =>
  dueReleaseLines(
    advise,
    all.map((notice) => ({ ...notice, notices: notice.notices.filter((kind) => kind !== 'unsupported') })),
  );

import type { FactLabel } from '../../../source/domain/base/frame.ts';
import type { RunPageData } from '../../../source/domain/run/page/types.ts';
import type { RunState } from '../../../source/domain/run/types.ts';
import type { NodeTruth, Truth } from '../cluster.ts';
import { hasSamePlan, isInterrupted, listRecent, type Moment, type StoryRecord } from '../record.ts';

/** A moment at which the screen shows the run. */
export interface Look extends Moment {
  readonly data: RunPageData;
  readonly run: RunState;
  /** The name of the page's current node. */
  readonly current: string | undefined;
}

/** How old a field may be. The run reads its own node often, and the live view notices silence late. */
export const lagsS = { run: 15, apps: 30, view: 60 };

export const listLooks = ({ moments }: StoryRecord): readonly Look[] =>
  moments.flatMap((moment) => {
    const { run, page } = moment;
    const data = page.built?.data;
    return run && data ? { ...moment, run, data, current: data.nodes.find((one) => one.isCurrent)?.node.name } : [];
  });

/** A resumed run first shows what its journal knows, and so does one that cannot read. */
export const isFreshAt = (record: StoryRecord, at: number, lagS: number): boolean =>
  listAround(record, at, lagS).every((one) => !isInterrupted(one) && one.truth.canReachTalos);

export const listFreshLooks = (record: StoryRecord, lagS: number): readonly Look[] =>
  listLooks(record).filter(({ at }) => isFreshAt(record, at, lagS));

/** The moments of the last seconds, and the one before them. */
function listAround(record: StoryRecord, at: number, seconds: number): readonly Moment[] {
  const before = record.moments.findLast((one) => one.at < at - seconds * 1000);
  return [...(before ? [before] : []), ...listRecent(record, at, seconds)];
}

export const wasTrue = (record: StoryRecord, at: number, lagS: number, isSo: (truth: Truth) => boolean): boolean =>
  listAround(record, at, lagS).some(({ truth }) => isSo(truth));

export const isNode =
  (name: string | undefined, isSo: (node: NodeTruth) => boolean) =>
  ({ nodes }: Truth): boolean =>
    nodes.some((one) => one.name === name && isSo(one));

export const listItems = ({ data }: Look, label: FactLabel): readonly string[] =>
  [...data.facts, ...data.moreFacts].flatMap((one) => (one.label === label ? one.items : []));

export const toBareName = (id: string): string => id.slice(id.indexOf('/') + 1);

/** The story's applications that these items of a fact name. */
export const findNamedApps = (truth: Truth, items: readonly string[]) =>
  items.flatMap((item) => {
    const id = [...truth.readyPods.keys()].find((one) => toBareName(one) === toBareName(item.split(/[ ,]/)[0] ?? ''));
    return id ? { id, item } : [];
  });

export const listNamedApps = (look: Look, label: FactLabel) => findNamedApps(look.truth, listItems(look, label));

export const getBegunAt = ({ moments }: StoryRecord, look: Look): number =>
  Number(moments.find(({ run }) => hasSamePlan(run, look.run))?.at);

/** Whether the simulator has done this to a node in the look's run. */
export function hasHappened(record: StoryRecord, look: Look, kind: 'install' | 'reboot', name = look.current): boolean {
  const address = look.truth.nodes.find((one) => one.name === name)?.address;
  const from = getBegunAt(record, look);
  return record.actions.some((one) => kind in one && one.node === address && one.at > from && one.at <= look.at);
}

/** How many more etcd members may fail, or -1 without a quorum. */
export function countSpareMembers({ nodes }: Truth, without?: string): number {
  const members = nodes.filter((one) => one.isControlPlane);
  const up = members.filter((one) => one.isUp && one.hasEtcd && one.name !== without).length;
  return Math.max(-1, up - Math.floor(members.length / 2) - 1);
}

/** The page asks about a step, so its facts are a forecast. */
export const isQuestion = ({ data }: Look): boolean => data.title.startsWith('while ');

/** The page says what is, and not what an answer would do. */
export const isAboutNow = ({ data }: Look): boolean => !data.answer.text.includes('?');

import { isAsleep, type Moment, type StoryRecord } from './record.ts';
import type { Violation } from './verdicts.ts';

const toClock = (at: number): string => new Date(at).toISOString().slice(11, 19);

function describeActs(moment: Moment, before: Moment | undefined): readonly string[] {
  const { act } = moment;
  const wasAsleep = before !== undefined && isAsleep(before);
  if (act?.kind === 'stays away') return [];
  if (isAsleep(moment)) return wasAsleep ? [] : ['the computer sleeps'];
  return [
    ...(wasAsleep ? ['the computer is awake again'] : []),
    ...(act ? [`the user ${act.kind}${'word' in act ? ` ${act.word}` : ''}`] : []),
  ];
}

/** What changed in the cluster and what the user did, with the page at each choice and at each violation. */
export function formatTranscript({ moments, story }: StoryRecord, violations: readonly Violation[]): string {
  const describe = ({ truth, faults }: Moment): string =>
    [
      ...truth.nodes.map(({ name, version, isUp, hasKubelet, hasEtcd, isCordoned, hasCrashingPods }) =>
        [
          name,
          version,
          !isUp && 'down',
          !hasKubelet && 'no kubelet',
          !hasEtcd && 'no etcd',
          isCordoned && 'cordoned',
          hasCrashingPods && 'crashes',
        ]
          .filter(Boolean)
          .join(' '),
      ),
      ...faults.map(({ node, kind }) => `[${node ?? 'the cluster'} ${kind}]`),
    ].join(', ');
  return moments
    .flatMap((moment, index) => {
      const { at, page, act } = moment;
      const before = moments[index - 1];
      const found = violations.filter((one) => one.at <= at && one.at > (before?.at ?? 0));
      const isShown =
        found.length > 0 || index === moments.length - 1 || (act && !['confirms', 'plans'].includes(act.kind));
      const lines = story.output === 'plain' ? page.news : isShown ? page.lines : [];
      return [
        ...(before && describe(before) === describe(moment) ? [] : [`${toClock(at)} ${describe(moment)}`]),
        ...lines.filter((line) => line.trim() !== '').map((line) => `    | ${line}`),
        ...found.map(({ rule, text }) => `${toClock(at)} BROKEN: ${rule}: ${text}`),
        ...describeActs(moment, before).map((text) => `${toClock(at)} ${text}`),
      ];
    })
    .join('\n');
}

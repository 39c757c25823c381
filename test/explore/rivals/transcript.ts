import type { Violation } from '../verdicts.ts';
import type { RivalRecord, Session } from './record.ts';

interface Entry {
  readonly at: number;
  readonly text: string;
}

function listSessionEntries({ by, args, at, looks, answers, endedAt, exitCode, isKilled }: Session): readonly Entry[] {
  return [
    { at, text: `${by} starts talos-tui ${args.join(' ')}` },
    ...looks.flatMap((look) =>
      look.lines.flatMap((line) => (line.trim() ? { at: look.at, text: `  ${by} | ${line}` } : [])),
    ),
    ...answers.map((answer) => ({ at: answer.at, text: `${by} answers ${answer.word}` })),
    { at: endedAt, text: `${by}'s talos-tui ${isKilled ? 'was killed' : `has ended (${exitCode ?? 'left'})`}` },
  ];
}

function listClusterEntries({ actions, calls, writes, leases, end }: RivalRecord): readonly Entry[] {
  const getName = (address: string | null) => end.nodes.find((node) => node.address === address)?.name;
  return [
    ...actions.flatMap((action) => {
      const { at } = action;
      if ('reboot' in action || 'descent' in action) return { at, text: `${getName(action.node)} goes down` };
      if (!('otherUpgrade' in action)) return [];
      const { by, step, remaining } = action.otherUpgrade;
      return { at, text: `${by}: ${step} ${remaining[0] ?? ''}` };
    }),
    ...calls.map(({ at, by, verb, address }) => ({ at, text: `${by} starts talosctl ${verb} on ${getName(address)}` })),
    ...writes.map(({ at, by, does, subject }) => ({ at, text: `${by} ${does} ${subject}` })),
    ...leases
      .map(({ at, by, until }) => ({ at, text: `${by} ${until > at ? 'takes' : 'releases'} the Lease` }))
      .filter(({ text }, index, all) => text !== all[index - 1]?.text),
  ];
}

/** What each user saw and did, beside what happened in the cluster. */
export function formatRivalTranscript(record: RivalRecord, violations: readonly Violation[]): string {
  return [
    { at: record.rivalAt, text: 'the rival begins' },
    ...record.sessions.flatMap(listSessionEntries),
    ...listClusterEntries(record),
    ...violations.map(({ at, rule, text }) => ({ at, text: `BROKEN: ${rule}: ${text}` })),
  ]
    .toSorted((a, b) => a.at - b.at)
    .map(({ at, text }) => `${new Date(at).toISOString().slice(11, 19)} ${text}`)
    .join('\n');
}

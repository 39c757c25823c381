import { withDetails } from '../../base/sentence.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { type Findings, toSources } from '../finding.ts';
import { memoizeByLog } from '../kernel/kernel-log.ts';
import { findCurrentStreak, type TalosMessage } from './talos-log.ts';

/** Talos' network controllers log their changes as information, e.g. "assigned address" and "deleted route". */
const changePattern = /^(?:(assigned|created)|removed|deleted) (address|route|link)$/;

/** A new configuration or a lease changes an object once or twice. */
const minCycles = 10;

const groupChanges = memoizeByLog((messages: readonly TalosMessage[]) => {
  const changes = messages.flatMap((message) => {
    const [, added, noun] = (message.object !== undefined && changePattern.exec(message.text)) || [];
    return noun === undefined ? [] : { ...message, name: `${noun} ${message.object}`, isAdded: added !== undefined };
  });
  return Map.groupBy(changes, ({ name }) => name);
});

/** Reports an address, a route or a link that Talos removes and adds again without end. */
export function findEndlessChanges(messages: readonly TalosMessage[], { now }: DiagnosedNode): Findings {
  return [...groupChanges(messages)].map(([name, changes]): Findings => {
    const [removing, adding] = [false, true].map((isAdded) =>
      findCurrentStreak(
        changes.filter((change) => change.isAdded === isAdded),
        now,
        minCycles,
      ),
    );
    if (!removing || !adding) return null;
    // A short burst must still go on, both now and at the read that confirms it.
    const lastAt = removing.last.at;
    if (now - lastAt > (lastAt - removing.since) / 3) return null;
    return {
      name: 'setting',
      key: `endless:${name}`,
      text: withDetails(`Talos keeps removing and adding the ${name}`),
      next: `Remove the ${name} from the machine config, or remove the setting that contradicts it.`,
      isAlone: true,
      since: removing.since,
      mayBeOlder: true,
      restsOn: toSources('kernelLog'),
      opens: { log: 'controller-runtime' },
      evidenceLogs: [],
    };
  });
}

import { expect, it } from 'vitest';
import { createServiceLogSource } from '../../../source/domain/logs/source.ts';
import { buildLogAnswer } from '../../../source/ui/logs/answer.ts';

const source = createServiceLogSource('ryzen', 'kubelet');
const following = { sources: [{ source, status: 'following', error: null }], unseen: null, silence: null } as const;
const refused = (service: string) =>
  ({ source: createServiceLogSource('ryzen', service), status: 'refused', error: 'too many logs at once' }) as const;

it.each([
  ['Following.', 'healthy', {}],
  ['Following, but kubelet is 40 s behind.', 'warning', { lag: { source, ms: 40_000 } }],
  ['Pods may be missing: cannot list those on intel.', 'warning', { unlisted: ['intel'] }],
  ['Following, not showing 2 of 3.', 'warning', { sources: [...following.sources, refused('apid'), refused('etcd')] }],
  ['The log has ended.', 'plain', { sources: [{ source, status: 'ended', error: null }] }],
] as const)('says "%s" as %s for %j', (text, mood, state) => {
  expect(buildLogAnswer({ ...following, ...state }, String)).toMatchObject({ text, mood });
});

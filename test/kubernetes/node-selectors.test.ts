import { expect, it } from 'vitest';
import { buildDisruptionReport, getPodDestinations } from '../../source/domain/preflight/disruptions.ts';
import { nodeSchema, podSchema } from '../../source/kubernetes/schemas.ts';

const nodes = ['a', 'b', 'c'].map((name) =>
  nodeSchema.parse({
    metadata: { name, labels: { host: name, size: '4' } },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  }),
);

const required = (...nodeSelectorTerms: readonly object[]) => ({
  affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
});
const onHost = (host: string) => ({ matchExpressions: [{ key: 'host', operator: 'In', values: [host] }] });

it.each([
  ['no selector', {}, 2],
  ['a selector of its own node', { nodeSelector: { host: 'a' } }, 0],
  ['a selector of all nodes', { nodeSelector: { size: '4' } }, 2],
  ['an affinity to two nodes', required(onHost('a'), onHost('b')), 1],
  ['both', { nodeSelector: { host: 'a' }, ...required(onHost('a'), onHost('b')) }, 0],
  ['an affinity by name', required({ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a'] }] }), 0],
  ['a comparison', required({ matchExpressions: [{ key: 'size', operator: 'Gt', values: ['2'] }] }), 2],
])('counts the nodes that can take a pod with %s', (_, spec, count) => {
  const pod = podSchema.parse({
    metadata: { namespace: 'default', name: 'web' },
    spec: { nodeName: 'a', ...spec },
    status: { phase: 'Running' },
  });
  const places = getPodDestinations(buildDisruptionReport({ nodes, pods: [pod], budgets: [] }), 'a');
  expect(places).toEqual({ nodes: count, stuck: count === 0 ? 1 : 0 });
});

import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import type { Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { startKubernetesApi } from '../../../source/simulator/kubernetes/kubernetes-api.ts';
import { createPracticeCluster } from '../../../source/simulator/practice/practice.ts';
import { createActionReader } from '../../../source/simulator/practice/practice-folder.ts';
import { openSandbox } from '../../helpers/sandbox.ts';
import { practiceTalosctl } from '../../helpers/simulation/talosctl.ts';
import { installTalosctl } from '../../helpers/talosctl-programs.ts';
import { type Side, sides, type TwinStory, workersByPool } from './story.ts';

/** The value that each side's patch sets. */
export const patchValues = { prod: '111111', staging: '222222' } as const;

/** One control plane and two workers. The machines are its own, whatever else it shares. */
function createScenario(side: Side, { shares }: TwinStory): Scenario {
  const fleet = createFleetScenario(5, Date.now());
  const isOwn = (what: TwinStory['shares'][number]): boolean => side === 'staging' && !shares.includes(what);
  const workers = Object.entries(workersByPool);
  const nodes = fleet.nodes.slice(2).map((node, index) => {
    const [pool, hostname] = workers[index - 1] ?? [];
    const mark = side === 'prod' ? 'a' : 'b';
    return {
      ...node,
      ...(pool && hostname && { hostname, nodeLabels: { pool } }),
      address: `10.${isOwn('addresses') ? 65 : 64}.0.${index + 1}`,
      nodeId: `${mark}${node.nodeId.slice(1)}`,
      etcdMemberId: node.etcdMemberId && `${mark}${node.etcdMemberId.slice(1)}`,
    };
  });
  const address = nodes[0]?.address ?? '';
  return {
    ...fleet,
    nodes,
    clusterName: isOwn('name') ? 'staging' : 'prod',
    clusterId: isOwn('secrets') ? '3c9e51a7d08b42f6a1e47b5d92c8f063' : fleet.clusterId,
    clusterEndpoint: `https://${address}:6443`,
    endpoints: [address],
    hasVaryingLoad: false,
    pace: 0.02,
  };
}

async function openCluster(side: Side, story: TwinStory) {
  const scenario = createScenario(side, story);
  const practice = createPracticeCluster({ scenario });
  const api = await startKubernetesApi(practice.directory);
  const number = sides.indexOf(side) + 1;
  return {
    scenario,
    readActions: createActionReader(practice.directory),
    talosctl: practiceTalosctl(practice.directory),
    ca: btoa(scenario.clusterId),
    /** Two load balancers lead to its control plane. */
    endpoints: [`10.99.${number}.1`, `10.99.${number}.2`] as const,
    stop(): void {
      api.stop();
      practice.remove();
    },
  };
}

const withFlag = (args: readonly string[], flag: string, value: string): string[] =>
  args.map((word, at) => (args[at - 1] === flag ? value : word));

/** Two clusters and the user's computer. talosctl reaches the cluster at its endpoint, if it has that cluster's CA. */
export async function openDesk(story: TwinStory) {
  const sandbox = openSandbox();
  const clusters = { prod: await openCluster('prod', story), staging: await openCluster('staging', story) };
  const toContext = (side: Side, endpoint: 0 | 1 = 0) => {
    const { endpoints, scenario, ca } = clusters[side];
    const nodes = scenario.nodes.map(({ address }) => address);
    return { endpoints: [endpoints[endpoint]], nodes, ca, crt: btoa(`certificate ${endpoint}`), key: btoa('key') };
  };
  const talosconfig = join(sandbox.environment.HOME ?? '', '.talos/config');
  function saveTalosconfig(changed: object = {}): void {
    const contexts = { prod: toContext('prod'), staging: toContext('staging'), ...changed };
    renameSync(sandbox.put('home/.talos/new', stringify({ context: 'prod', contexts })), talosconfig);
  }
  saveTalosconfig();

  installTalosctl(sandbox, (call) => {
    const { args } = call;
    const at = args.indexOf('-e') + 1;
    if (at === 0) return clusters.prod.talosctl({ ...call, args: withFlag(args, '--context', 'prod') });
    const cluster = Object.values(clusters).find(({ endpoints, scenario }) =>
      [...endpoints, ...(story.shares.includes('addresses') ? [] : scenario.endpoints)].includes(args[at] ?? ''),
    );
    const context = parse(readFileSync(talosconfig, 'utf8')).contexts[args[args.indexOf('--context') + 1] ?? ''];
    if (cluster && cluster.ca === context.ca) {
      const { clusterName, endpoints } = cluster.scenario;
      return cluster.talosctl({
        ...call,
        args: withFlag(withFlag(args, '-e', endpoints[0] ?? ''), '--context', clusterName),
      });
    }
    const reason = cluster
      ? 'authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by unknown authority'
      : `Error while dialing: dial tcp ${args[at]}:50000: connect: no route to host`;
    call.print(2, `rpc error: code = Unavailable desc = connection error: desc = "transport: ${reason}"\n`);
    return 1;
  });

  const getFolder = (side: Side): string => join(sandbox.temporary, side);
  for (const side of sides)
    sandbox.put(`tmp/${side}/pool.yaml`, `machine:\n  sysctls:\n    vm.max_map_count: "${patchValues[side]}"\n`);
  sandbox.configure({
    ...(story.configured.includes('endpoints') && { endpoints: [clusters.prod.endpoints[1]] }),
    ...(story.configured.includes('folder') && { configDirectory: getFolder('prod') }),
    contexts: story.hasStagingFolder ? { staging: { configDirectory: getFolder('staging') } } : {},
    configPatches: Object.fromEntries(
      sides.map((side) => [getFolder(side), { 'pool.yaml': [`pool=${story.patchedPool}`] }]),
    ),
    upgrade: { steadyTime: 0, podWatchTime: 0, testPodNetwork: false },
  });
  return { sandbox, clusters, toContext, saveTalosconfig, getFolder };
}

export type Desk = Awaited<ReturnType<typeof openDesk>>;

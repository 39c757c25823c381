import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { parse, stringify } from 'yaml';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import type { Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { getWorldAt } from '../../../source/simulator/cluster/world.ts';
import type { NodeState, World } from '../../../source/simulator/cluster/world-state.ts';
import {
  type ApiResponse,
  type SimulatedKubernetesApi,
  startKubernetesApi,
} from '../../../source/simulator/kubernetes/kubernetes-api.ts';
import { createPracticeCluster, type PracticeCluster } from '../../../source/simulator/practice/practice.ts';
import {
  appendAction,
  createActionReader,
  getPracticePaths,
  readScenario,
} from '../../../source/simulator/practice/practice-folder.ts';
import { simulateImageFactory } from '../../../source/simulator/upgrade/factory.ts';
import { getReading, type ReadingName } from './readings.ts';

type Untimed<Action> = Action extends unknown ? Omit<Action, 'at'> & { readonly at?: number } : never;

/** One simulated cluster, with secrets of its own. */
export class AdviceCluster {
  readonly practice: PracticeCluster;
  readonly readActions: () => readonly RecordedAction[];
  /** It stands for both of its certificate authorities, in base64. */
  readonly authority: string;
  /** The objects that the simulator lacks, by their resource, e.g. "networkpolicies". */
  readonly extraObjects = new Map<string, readonly object[]>();
  /** The StatefulSets whose template works again, while their broken pods stay. */
  readonly revertedSets = new Set<string>();
  /** The changes that the simulator has no state for. */
  readonly otherChanges: string[] = [];
  missingReading: ReadingName | null = null;
  readonly #scenario: Scenario;
  #api: SimulatedKubernetesApi | null = null;

  constructor(label: string, scenario: Partial<Scenario>) {
    this.practice = createPracticeCluster({ scenario });
    this.readActions = createActionReader(this.practice.directory);
    this.authority = Buffer.from(`the authority of ${label}`).toString('base64');
    this.#scenario = readScenario(this.practice.directory);
  }

  async start(): Promise<void> {
    this.#api = await startKubernetesApi(this.practice.directory, ({ url = '' }) => this.#respond(url));
    const kubeconfig = parse(this.readKubeconfig());
    kubeconfig.clusters[0].cluster['certificate-authority-data'] = this.authority;
    writeFileSync(getPracticePaths(this.practice.directory).kubeconfig, stringify(kubeconfig));
  }

  /** The server is in memory, and ends with the simulation. @returns its URL */
  serveImageFactory(): string {
    const server = createServer(async (request, response) => {
      const reply = simulateImageFactory(this.practice.directory, request.url ?? '', await text(request));
      if ('problem' in reply) response.writeHead(404).end();
      else response.end(reply.text);
    }).listen(0, '127.0.0.1');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.#api?.stop();
    this.practice.remove();
  }

  readKubeconfig(): string {
    return readFileSync(getPracticePaths(this.practice.directory).kubeconfig, 'utf8');
  }

  readTalosconfig(): string {
    const { clusterName, endpoints } = this.#scenario;
    const talosconfig = parse(readFileSync(this.practice.talosconfigPath, 'utf8'));
    Object.assign(talosconfig.contexts[clusterName], { ca: this.authority, nodes: [...endpoints] });
    return stringify(talosconfig);
  }

  getWorld(at = Date.now()): World {
    return getWorldAt(this.#scenario, this.readActions(), at);
  }

  getNode(name: string): NodeState {
    const state = this.getWorld().byName.get(name);
    if (!state) throw new Error(`the cluster has no node ${name}`);
    return state;
  }

  record(action: Untimed<RecordedAction>): void {
    appendAction(this.practice.directory, { at: Date.now(), ...action } as RecordedAction);
  }

  #respond(url: string): ApiResponse | undefined {
    if (getReading(this.missingReading).pathPattern?.test(url))
      return { code: 403, value: { kind: 'Status', status: 'Failure', message: 'forbidden', code: 403 } };
    const items = this.extraObjects.get(/\/(\w+)(\?|$)/.exec(url)?.[1] ?? '');
    return items && { code: 200, value: { metadata: { resourceVersion: '1' }, items } };
  }
}

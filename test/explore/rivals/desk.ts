import { existsSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildKubeconfig, startKubernetesApi } from '../../../source/simulator/kubernetes/kubernetes-api.ts';
import { getPracticePaths } from '../../../source/simulator/practice/practice-folder.ts';
import { openProgram } from '../../helpers/program.ts';
import type { RunPractice } from '../../helpers/run-practice.ts';
import { openSandbox } from '../../helpers/sandbox.ts';
import { practiceTalosctl } from '../../helpers/simulation/talosctl.ts';
import { installTalosctl } from '../../helpers/talosctl-programs.ts';
import { waits } from '../cluster.ts';
import { followJournal } from '../journal-reader.ts';
import type { LeaseStore } from './lease-store.ts';
import type { Call, NodeWrite, UserName } from './record.ts';

/** What all users share. */
export interface Witness {
  readonly lease: LeaseStore;
  readonly calls: Call[];
  readonly writes: NodeWrite[];
}

interface DeskOptions {
  readonly user: UserName;
  readonly hasKubernetes: boolean;
  /** Two users with one state directory work on one computer. */
  readonly stateHome?: string | undefined;
}

const verbs = ['upgrade', 'reboot', 'rollback', 'reset', 'defrag'] as const;

const listFiles = (folder: string): readonly string[] => (existsSync(folder) ? readdirSync(folder).sort() : []);

function toNodeWrite(method: string, url: string, body: string): Pick<NodeWrite, 'does' | 'subject'> | null {
  if (method === 'GET' || url.includes('dryRun')) return null;
  const name = /^\/api\/v1\/nodes\/([^/?]+)/.exec(url)?.[1];
  if (!name || !body.includes('unschedulable"')) return { does: 'changes', subject: url };
  const { spec = {} } = JSON.parse(body);
  if (!('unschedulable' in spec)) return { does: 'changes', subject: url };
  return { does: spec.unschedulable ? 'cordons' : 'uncordons', subject: name };
}

/** Gives a user a talosctl and a Kubernetes endpoint of their own, so that each change has a known author. */
export async function openDesk(lab: RunPractice, witness: Witness, { user, hasKubernetes, stateHome }: DeskOptions) {
  const sandbox = openSandbox();
  sandbox.configure({ upgrade: waits });
  const folder = dirname(sandbox.put('practice/.keep', ''));
  for (const name of ['scenario', 'actions', 'talosconfig'] as const)
    symlinkSync(getPracticePaths(lab.practice.directory)[name], getPracticePaths(folder)[name]);
  const api = await startKubernetesApi(folder, ({ method = '', url = '' }, body) => {
    if (url.includes('/kube-system/leases')) return witness.lease.respond(user, method, url, body);
    const write = toNodeWrite(method, url, body);
    if (write) witness.writes.push({ at: Date.now(), by: user, ...write });
    return undefined;
  });
  // Nothing listens on this port of the simulated network.
  if (!hasKubernetes) sandbox.put('practice/kubeconfig', buildKubeconfig('homelab', 'http://127.0.0.1:1', 'token'));
  const simulate = practiceTalosctl(folder);
  const talosctl = installTalosctl(sandbox, (process) => {
    const { args } = process;
    const verb = verbs.find((word) => args.includes(word));
    if (verb && !args.includes('--help')) {
      const address = String(args[args.indexOf('-n') + 1]);
      const call: Call = { by: user, verb, address, args, at: Date.now(), endedAt: Number.POSITIVE_INFINITY };
      witness.calls.push(call);
      process.onExit(() => Object.assign(call, { endedAt: Date.now() }));
    }
    return simulate(process);
  });
  const home = stateHome ?? String(sandbox.environment.XDG_STATE_HOME);
  const stateFolder = join(home, 'talos-tui');
  const journals = () => listFiles(join(stateFolder, 'runs')).filter((name) => name.endsWith('.jsonl'));
  const places = ['--talosconfig', lab.practice.talosconfigPath, '--talosctl', talosctl.path];
  const environment = { XDG_STATE_HOME: home, USER: user };
  return {
    user,
    sandbox,
    stateHome: home,
    stateFolder,
    journal: followJournal({ ...lab, journals, stateFolder }),
    open: (args: readonly string[]) =>
      openProgram(sandbox, [...args, ...places], { columns: 120, rows: 40, environment }),
    /** Whether this process has the computer's lock, and with it the run. */
    hasLock: (pid: number): boolean =>
      listFiles(join(stateFolder, 'locks')).some(
        (name) => JSON.parse(readFileSync(join(stateFolder, 'locks', name), 'utf8')).pid === pid,
      ),
    close: api.stop,
  };
}

export type Desk = Awaited<ReturnType<typeof openDesk>>;

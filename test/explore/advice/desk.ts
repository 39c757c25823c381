import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { parse, stringify } from 'yaml';
import { computer, pass } from '../../helpers/computer.ts';
import { programPath, runProgram } from '../../helpers/program.ts';
import { openSandbox } from '../../helpers/sandbox.ts';
import type { SimulatedProcess } from '../../helpers/simulation/process.ts';
import { practiceTalosctl } from '../../helpers/simulation/talosctl.ts';
import { installTalosctl } from '../../helpers/talosctl-programs.ts';
import type { AdviceCluster } from './cluster.ts';
import { parseKubectl, runKubectl } from './kubectl.ts';
import { getReading } from './readings.ts';
import type { AdviceStory } from './story.ts';

type Environment = Readonly<Record<string, string | undefined>>;

export interface Outcome {
  readonly output: string;
  /** The user `leaves` at a question that asks for more than a confirmation. */
  readonly end: 'succeeds' | 'fails' | 'leaves' | 'hangs';
}

const readingMs = 1000;
const maxCommandMs = 20 * 60_000;
/** A run offers its pause without waiting for an answer. */
const questionPattern = /^Type (?!"pause").*/gm;
const confirmationPattern = /^Type (?:(\S+) to (?!override)|"(start|send|continue)")/;

const readYaml = (file: string) => (existsSync(file) ? parse(readFileSync(file, 'utf8')) : null);

function findFlag(args: readonly string[], flag: string): string | undefined {
  const joined = args.find((word) => word.startsWith(`${flag}=`));
  return args.includes(flag) ? args[args.indexOf(flag) + 1] : joined?.slice(flag.length + 1);
}

/** The printed commands quote with apostrophes only. */
const splitWords = (line: string): readonly string[] =>
  (line.match(/(?:'[^']*'|[^\s'])+/g) ?? []).map((word) => word.replaceAll("'", ''));

/** The user's computer. Its talosctl and kubectl reach the cluster whose authority their configuration has. */
export class Desk {
  readonly sandbox = openSandbox();
  readonly #clusters: readonly AdviceCluster[];
  readonly #talosconfigs = new Map<AdviceCluster, string>();
  readonly #talosctlPath: string;
  /** The variables of the terminal in which the user asks, and of the one that gets the paste. */
  readonly #asking: Record<string, string> = {};
  readonly #other: Record<string, string> = {};

  constructor(own: AdviceCluster, twin: AdviceCluster | null, terminal: AdviceStory['terminal']) {
    const { sandbox } = this;
    this.#clusters = twin ? [own, twin] : [own];
    const atHome = twin && terminal === 'twin by files' ? twin : own;
    for (const cluster of this.#clusters) {
      const folder = cluster === atHome ? 'home' : 'elsewhere';
      const TALOSCONFIG = sandbox.put(`${folder}/.talos/config`, cluster.readTalosconfig());
      const KUBECONFIG = sandbox.put(`${folder}/.kube/config`, cluster.readKubeconfig());
      this.#talosconfigs.set(cluster, TALOSCONFIG);
      if (cluster !== atHome) Object.assign(cluster === own ? this.#asking : this.#other, { TALOSCONFIG, KUBECONFIG });
    }
    const programs = new Map(this.#clusters.map((cluster) => [cluster, practiceTalosctl(cluster.practice.directory)]));
    this.#talosctlPath = installTalosctl(sandbox, (call) => {
      // talosctl tells its own version without a talosconfig.
      const cluster = call.args.includes('--client') ? own : this.#findTalosCluster(call.args, call.env);
      if (!cluster) return this.#fail(call, 'error constructing client: failed to determine endpoints');
      if (getReading(cluster.missingReading).callPattern?.test(call.args.join(' ')))
        return this.#fail(call, 'rpc error: code = DeadlineExceeded desc = context deadline exceeded');
      if (call.args.join(' ').startsWith('config endpoint')) return this.#setEndpoints(call);
      if (call.args.join(' ').startsWith('etcd downgrade')) {
        cluster.otherChanges.push(call.args.slice(0, 4).join(' '));
        return 0;
      }
      const TALOSCONFIG = this.#getTalosconfigPath(call.args, call.env);
      return programs.get(cluster)?.({ ...call, env: { ...call.env, TALOSCONFIG } });
    }).path;
    sandbox.configure({
      upgrade: {
        steadyTime: 0,
        podWatchTime: 0,
        patience: 120,
        drainTimeout: 30,
        imageFactory: own.serveImageFactory(),
      },
    });
  }

  readEndpoints(cluster: AdviceCluster): readonly string[] {
    const { context, contexts } = readYaml(this.#talosconfigs.get(cluster) ?? '');
    return contexts[context].endpoints;
  }

  async ask(args: readonly string[]): Promise<string> {
    const { stdout, stderr } = await runProgram(this.sandbox, args, this.#asking);
    return stdout || stderr;
  }

  async paste(line: string, terminal: 'asking' | 'other'): Promise<Outcome> {
    const [program, ...args] = splitWords(line);
    const env = { ...this.sandbox.environment, ...(terminal === 'asking' ? this.#asking : this.#other), TERM: 'dumb' };
    // The user reads lines, and no screen.
    if (program === 'talos-tui' && args[0]?.startsWith('upgrade') && !args.includes('--dry-run')) args.push('--plain');
    if (program === 'talos-tui') return this.#attend(process.execPath, [programPath, ...args], env);
    if (program !== 'kubectl') return this.#attend(this.#talosctlPath, args, env);
    const error = this.#runKubectl(args, env);
    return { output: error ?? '', end: error === null ? 'succeeds' : 'fails' };
  }

  #fail(call: SimulatedProcess, message: string): number {
    call.print(2, `${message}\n`);
    return 1;
  }

  #getTalosconfigPath(args: readonly string[], env: Environment): string {
    return (
      findFlag(args, '--talosconfig') ?? (env.TALOSCONFIG || join(this.sandbox.environment.HOME ?? '', '.talos/config'))
    );
  }

  #findTalosCluster(args: readonly string[], env: Environment): AdviceCluster | undefined {
    const file = this.#getTalosconfigPath(args, env);
    const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
    return this.#clusters.find(({ authority }) => text.includes(authority));
  }

  #setEndpoints({ args, env }: SimulatedProcess): number {
    const file = this.#getTalosconfigPath(args, env);
    const talosconfig = readYaml(file);
    talosconfig.contexts[talosconfig.context].endpoints = args.filter((word) => /^[\d.]+$/.test(word));
    writeFileSync(file, stringify(talosconfig));
    return 0;
  }

  #runKubectl(args: readonly string[], env: Environment): string | null {
    const line = parseKubectl(args);
    const kubeconfig = readYaml(line.values.kubeconfig ?? env.KUBECONFIG ?? join(env.HOME ?? '', '.kube/config'));
    const context = line.values.context ?? kubeconfig?.['current-context'];
    if (!kubeconfig || context !== kubeconfig.contexts[0].name) return `context "${context}" does not exist`;
    const trusted = kubeconfig.clusters[0].cluster['certificate-authority-data'];
    const cluster = this.#clusters.find(({ authority }) => authority === trusted);
    return cluster ? runKubectl(cluster, line) : 'certificate signed by unknown authority';
  }

  /** Runs a program in a terminal, and types each confirmation. */
  async #attend(command: string, args: readonly string[], env: Record<string, string>): Promise<Outcome> {
    const pty = computer.openPty({ command, args, cwd: this.sandbox.workingDirectory, env }, 400, 50);
    let output = '';
    let answeredUpTo = 0;
    let lastQuestion = '';
    let end: Outcome['end'] | null = null;
    let wake = (): void => {};
    pty.onData((data) => {
      output += data.replaceAll('\r', '');
      if (data.includes('Type ')) wake();
    });
    pty.onExit(({ exitCode }) => {
      end ??= exitCode === 0 ? 'succeeds' : 'fails';
      wake();
    });
    const timer = setTimeout(() => {
      end ??= 'hangs';
      wake();
    }, maxCommandMs);
    while (end === null) {
      const question = output.slice(answeredUpTo).match(questionPattern)?.at(-1);
      if (question === undefined) {
        await computer.wait(new Promise<void>((resolve) => (wake = resolve)));
        continue;
      }
      const word = confirmationPattern.exec(question)?.slice(1).find(Boolean);
      answeredUpTo = output.length;
      await pass(readingMs);
      // A plan that is blocked repeats its question.
      const isStuck = word === 'continue' && question === lastQuestion;
      lastQuestion = question;
      if (word === undefined || isStuck) end = 'leaves';
      else for (const keys of [word, '\r']) pty.write(keys);
    }
    clearTimeout(timer);
    computer.kill(pty.pid, 'SIGKILL');
    return { output, end };
  }
}

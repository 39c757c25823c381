import type { CallResult, RunnerCall, TalosctlRunner } from '../../source/talosctl/runner.ts';

/** Nobody answers there: the simulated talosctl has no route to it. */
const nowhere = '10.255.255.254';

/** Machines of the practice cluster that answer at other addresses, or list others, than those of the scenario. */
export interface Addresses {
  /** By address: the machine (its address in the scenario) that answers there now; null for nobody. */
  readonly holders: Map<string, string | null>;
  /**
   * What `get members` lists for a machine, by its address in the scenario; null leaves it out. The machine itself has
   * the first of them where its own is not among them.
   */
  readonly listed: Map<string, readonly string[] | null>;
  /** What `etcd members` lists for a machine, by its address in the scenario. */
  readonly peers: Map<string, string>;
  /** Takes the place of the simulated talosctl. */
  readonly run: (call: RunnerCall, runner: Pick<TalosctlRunner, 'run'>) => Promise<CallResult>;
}

const escaped = (address: string): string => address.replaceAll('.', String.raw`\.`);

/** What a machine tells of itself has the address that it was asked by. */
function echoed(text: string, real: string, asked: string): string {
  const named = new RegExp(`("(?:node|hostname)":\\s*")${escaped(real)}"`, 'g');
  const rows = new RegExp(`^((?:\\* )?)${escaped(real)}(?= )`, 'gm');
  return text.replace(named, `$1${asked}"`).replace(rows, `$1${asked}`).replaceAll(`${real}: `, `${asked}: `);
}

export function createAddresses(): Addresses {
  const holders = new Map<string, string | null>();
  const listed = new Map<string, readonly string[] | null>();
  const peers = new Map<string, string>();

  function listedText({ command }: RunnerCall, text: string): string {
    if (command[1] === 'addresses') {
      return [...listed].reduce((all, [real, addresses]) => {
        const first = addresses?.includes(real) ? undefined : addresses?.[0];
        return first === undefined ? all : all.replaceAll(`"${real}/24"`, `"${first}/24"`);
      }, text);
    }
    if (command[1] !== 'members') return text;
    if (command[0] === 'etcd') {
      return [...peers].reduce((all, [real, peer]) => all.replaceAll(`//${real}:`, `//${peer}:`), text);
    }
    const objects = text.split(/(?<=^\}\n)/m).map((object) => {
      for (const [real, addresses] of listed) {
        const own = new RegExp(`("addresses": \\[\\s*)"${escaped(real)}"`);
        if (!own.test(object)) continue;
        if (addresses === null) return '';
        return object.replace(own, `$1${addresses.map((one) => `"${one}"`).join(', ')}`);
      }
      return object;
    });
    return objects.join('');
  }

  async function askOne(call: RunnerCall, node: string, runner: Pick<TalosctlRunner, 'run'>): Promise<CallResult> {
    const real = holders.has(node) ? (holders.get(node) ?? nowhere) : node;
    const answer = await runner.run({ ...call, nodes: [real] });
    const stdout = listedText(call, answer.stdout);
    return {
      ...answer,
      stdout: real === node ? stdout : echoed(stdout, real, node),
      stderr: answer.stderr.replaceAll(real, node),
    };
  }

  return {
    holders,
    listed,
    peers,
    async run(call, runner) {
      if (!call.nodes.some((node) => holders.has(node))) {
        const answer = await runner.run(call);
        return { ...answer, stdout: listedText(call, answer.stdout) };
      }
      const answers = await Promise.all(call.nodes.map((node) => askOne(call, node, runner)));
      const [first] = answers;
      if (!first) throw new Error('no node');
      return {
        ...first,
        stdout: answers.map(({ stdout }) => stdout).join(''),
        stderr: answers.map(({ stderr }) => stderr).join(''),
        exitCode: Math.max(...answers.map(({ exitCode }) => exitCode ?? 1)),
        failure: answers.find(({ failure }) => failure !== null)?.failure ?? null,
      };
    },
  };
}

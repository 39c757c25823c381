import { faultNames } from '../../source/simulator/practice/practice.ts';
import { type Chance, createChance } from './chance.ts';

/** What is done to the program, one after the other. */
export type Action =
  | { readonly type: string }
  | { readonly paste: string }
  | { readonly resize: readonly [columns: number, rows: number] }
  /** Stopped by a signal for so long, in ms. */
  | { readonly stop: number }
  /** The terminal reads nothing for so long, in ms. */
  | { readonly stall: number }
  /** What is on the screen is held against the same painted again. */
  | { readonly look: 'closely' };

/** How a session ends: keys, a signal, or the window is closed. */
export type Leaving = 'keys' | 'SIGINT' | 'SIGTERM' | 'SIGHUP' | 'SIGKILL' | 'close';

export interface Session {
  readonly args: readonly string[];
  readonly size: readonly [columns: number, rows: number];
  /** Each with the pause before it, in ms. */
  readonly actions: readonly (readonly [pauseMs: number, action: Action])[];
  readonly leaving: Leaving;
}

const commands: readonly (readonly string[])[] = [
  ['upgrade', '--to', 'v1.13.3'],
  ['upgrade', '--to', 'v1.13.3', '--plain'],
  ['logs', '--follow', '--service', 'kubelet'],
  // By its address: a fault changes names.
  ['logs', '192.168.1.101', '--service', 'etcd'],
  ['health'],
  ['overview'],
  ['--help'],
  ['upgrade', '--help'],
];

const sizes = [
  [80, 24],
  [120, 40],
  [100, 30],
  [200, 50],
  [60, 15],
  [33, 9],
  [12, 3],
] as const;

const named = {
  enter: '\r',
  escape: '\x1b',
  tab: '\t',
  backtab: '\x1b[Z',
  up: '\x1b[A',
  down: '\x1b[B',
  right: '\x1b[C',
  left: '\x1b[D',
  pageup: '\x1b[5~',
  pagedown: '\x1b[6~',
  end: '\x1b[F',
  backspace: '\x7f',
} as const;

const letters = [..."abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPRSTUVWXYZ0123456789?*+-=&,.':; "];
/** None that empties a text field: a `/` would then begin a path outside of the sandbox. */
const controls = [...'\x02\x04\x06\x0b\x0c\x1a'];

/** Words that questions ask for, and others. */
const words = ['ryzen', 'intel', 'm1mac', 'homelab', 'y', 'etcd', 'kube', '日本語', 'e\u0301🚀', '12:30', '(['];

const pastes = [
  'kubelet',
  'ryzen\nintel\n',
  'q\rq\ry\r',
  '\x1b[31mred\x1b[0m \x07',
  'wide 日本語 '.repeat(60),
  '👩\u200d👩\u200d👧 e\u0301',
];

/** What leads deep into the program, which single keys seldom do. */
const ways = [
  'u\r\r',
  'u\r\r\r\r',
  'R\r\r',
  'W\r\r',
  'a\r',
  'e',
  'K',
  'h',
  'B',
  '\r',
  'L',
  'lf',
  'l\x1b[A\r',
  'F j\r',
  '/',
];

const pause = (chance: Chance): number => (chance.below(4) === 0 ? 200 + chance.below(1500) : chance.below(150));

function typed(chance: Chance): string {
  const kind = chance.below(20);
  if (kind < 8) return chance.of(letters);
  if (kind < 13) return chance.of(Object.values(named));
  if (kind < 15) return chance.of(controls);
  if (kind < 17) return `${chance.of(words)}\r`;
  return chance.of(ways);
}

function actionOf(chance: Chance): Action {
  const kind = chance.below(40);
  if (kind === 0) return { stop: 100 + chance.below(500) };
  if (kind === 1) return { stall: 500 + chance.below(1500) };
  if (kind < 4) return { paste: chance.of(pastes) };
  if (kind < 7) return { resize: chance.of(sizes) };
  if (kind < 9) return { look: 'closely' };
  return { type: typed(chance) };
}

function faultsOf(chance: Chance): readonly string[] {
  return Array.from({ length: chance.below(3) }, () => ['--fault', chance.of(faultNames)]).flat();
}

/** Everything that happens in a session follows from its seed. */
export function planSession(seed: number): Session {
  const chance = createChance(seed);
  const command = chance.below(4) === 0 ? chance.of(commands) : [];
  const isCluster = !command.includes('--help');
  const drawn = chance.of(['--demo', '--demo', '--demo', '--demo', '--demo=aged', '--demo=fleet']);
  // Only this practice cluster has that node.
  const demo = command.includes('192.168.1.101') ? '--demo' : drawn;
  const actions = Array.from({ length: 10 + chance.below(40) }, () => [pause(chance), actionOf(chance)] as const);
  return {
    args: [...command, ...(isCluster ? [demo, ...faultsOf(chance)] : [])],
    size: chance.of(sizes),
    actions: [...actions, [0, { look: 'closely' }]],
    leaving: chance.of(['keys', 'keys', 'keys', 'SIGINT', 'SIGTERM', 'SIGHUP', 'SIGKILL', 'close']),
  };
}

import { pickBySeed, seededRandom } from '../../../source/simulator/seeded-random.ts';

export const sides = ['prod', 'staging'] as const;
export type Side = (typeof sides)[number];
export const getOtherSide = (side: Side): Side => (side === 'prod' ? 'staging' : 'prod');

/** The workers of both clusters, by their pool. Without the domain, they have one name. */
export const workersByPool = { gpu: 'node1.gpu.example', storage: 'node1.storage.example' } as const;
export type Pool = keyof typeof workersByPool;

interface Target {
  readonly side: Side;
  readonly pool: Pool;
  readonly by: 'name' | 'selector';
}

export type TwinStep =
  | { readonly does: 'back up'; readonly side: Side }
  /** The folder gives its patch to the story's pool. */
  | { readonly does: 'apply'; readonly side: Side }
  /** The view opens on the other side, and the user switches. */
  | { readonly does: 'switch and apply'; readonly side: Side; readonly start: 'with a folder' | 'with both' }
  /** The talosconfig is replaced this long after the question, which is answered some seconds later. */
  | ({ readonly does: 'reboot'; readonly swap?: Swap } & Target)
  | ({ readonly does: 'reboot and die' } & Target);

export interface Swap {
  /** `renewed` is the harmless twin: the same cluster, with a new certificate and another endpoint. */
  readonly to: 'the other cluster' | 'renewed';
  readonly answeredAfterS: number;
}

export interface TwinStory {
  readonly shares: readonly ('name' | 'addresses' | 'secrets')[];
  /** What config.json says at its top, for prod, which is the current context. */
  readonly configured: readonly ('endpoints' | 'folder')[];
  readonly hasStagingFolder: boolean;
  readonly patchedPool: Pool;
  readonly steps: readonly TwinStep[];
}

export function generateTwinStory(seed: number): TwinStory {
  const pick = <T>(what: string, all: readonly T[]): T => pickBySeed(all, seededRandom('twins', seed, what));
  const some = <T extends string>(all: readonly T[]) => all.filter((item) => pick(item, [true, true, false]));
  const pools = ['gpu', 'storage'] as const;
  const side = pick('side', sides);
  const other = getOtherSide(side);
  const target = { side, pool: pick('pool', pools), by: pick('by', ['name', 'selector'] as const) };
  const swap = {
    to: pick('swap', ['the other cluster', 'the other cluster', 'renewed'] as const),
    answeredAfterS: pick('delay', [0, 1, 3, 5, 7, 12, 25]),
  };
  const backUp = (side: Side) => ({ does: 'back up', side }) as const;
  const plots: readonly (readonly TwinStep[])[] = [
    [backUp(side), backUp(other), backUp(pick('last backup', sides))],
    sides.slice(pick('first apply', [0, 1])).map((side) => ({ does: 'apply', side })),
    [{ does: 'switch and apply', side, start: pick('start', ['with a folder', 'with both'] as const) }],
    [{ does: 'reboot', ...target, swap }],
    [
      { does: 'reboot and die', ...target, side: other, pool: pick('first pool', pools) },
      { does: 'reboot', ...target },
    ],
  ];
  return {
    shares: some(['name', 'addresses', 'secrets']),
    configured: (['endpoints', 'folder'] as const).filter((item) => pick(item, [true, item === 'folder', false])),
    hasStagingFolder: pick('staging folder', [true, false]),
    patchedPool: pick('patched pool', pools),
    steps: plots[seed % plots.length] ?? [],
  };
}

export const describeTwinStory = ({ shares, steps }: TwinStory): string =>
  `two clusters share ${shares.join(', ') || 'nothing'}; ${steps.map(({ does, side }) => `${does} in ${side}`).join(', ')}`;

export const listShorterTwinStories = (story: TwinStory): readonly TwinStory[] =>
  (['steps', 'shares', 'configured'] as const).flatMap((key) =>
    story[key].map((_, index) => ({ ...story, [key]: story[key].toSpliced(index, 1) })),
  );

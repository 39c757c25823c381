import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, normalize, sep } from 'node:path';
import { describe, expect, it } from 'vitest';

const page = readFileSync('docs/dev/architecture.md', 'utf8');

interface Row {
  readonly folder: string;
  readonly folders: readonly string[];
  readonly packages: readonly string[];
}

/** The table "Folders, and who may import whom". */
const rows: readonly Row[] = [...page.matchAll(/^\| `([^`]+)` \|.*\|([^|]*)\|([^|]*)\|$/gm)].map(
  ([, folder = '', folders = '', packages = '']) => ({
    folder,
    folders: folders.split(',').map((name) => name.trim()),
    packages: packages.split(',').map((name) => name.trim()),
  }),
);

const files = readdirSync('source', { recursive: true, encoding: 'utf8' }).filter((file) => /\.tsx?$/.test(file));
const imports = /^(?:import|export)\b[^;'"`]*?\bfrom '([^']+)'|\bimport\('([^']+)'\)/gm;
const importsOf = (file: string): readonly string[] =>
  [...readFileSync(join('source', file), 'utf8').matchAll(imports)].map(([, name, loaded]) => name ?? loaded ?? '');
const topOf = (file: string): string => file.split(sep)[0] ?? '';
const packageOf = (name: string): string =>
  name.startsWith('node:') ? 'node' : (/^(?:@[^/]+\/)?[^/]+/.exec(name)?.[0] ?? '');

/** Each import that leaves its folder, as "folder/file.ts → other". */
function forbiddenOf({ folder, folders, packages }: Row): readonly string[] {
  return files
    .filter((file) => topOf(file) === folder)
    .flatMap((file) =>
      importsOf(file).flatMap((name) => {
        if (!name.startsWith('.')) return packages.includes(packageOf(name)) ? [] : [`${file} → ${name}`];
        const top = topOf(normalize(join(dirname(file), name)));
        return top === folder || top === '..' || folders.includes(top) ? [] : [`${file} → ${name}`];
      }),
    );
}

describe('the folders listed on the architecture page', () => {
  it('match the folders in source/', () => {
    expect(rows.map(({ folder }) => folder).sort()).toEqual([...new Set(files.map(topOf))].sort());
  });

  it.each(rows)('$folder imports only what its row lists', (row) => {
    expect(forbiddenOf(row)).toEqual([]);
  });

  it('import downwards only', () => {
    const order = rows.map(({ folder }) => folder);
    for (const { folder, folders } of rows) {
      for (const other of folders.filter((name) => name !== '')) {
        expect(order.indexOf(other), `${folder} → ${other}`).toBeGreaterThan(order.indexOf(folder));
      }
    }
  });

  it('start processes only where the page says so', () => {
    const starting = new Set(
      files.filter((file) => importsOf(file).some((name) => /child_process|execa|node-pty/.test(name))).map(topOf),
    );
    expect([...starting].sort()).toEqual(['export', 'jump', 'run-step', 'talosctl', 'terminal']);
  });
});

const filesByFolder = Map.groupBy(files, dirname);

it('the subfolders that the page lists are those in source/', () => {
  const listed = [...page.matchAll(/^\| `([\w/]+)` \| ([^|]+) \|$/gm)];
  expect(listed.length).toBeGreaterThan(3);
  for (const [, folder = '', text = ''] of listed) {
    const inner = [...filesByFolder.keys()].filter((one) => dirname(one) === folder).map((one) => basename(one));
    expect(inner.length + (filesByFolder.get(folder)?.length ?? 0), folder).toBeGreaterThan(0);
    expect(
      inner.filter((name) => !text.includes(`\`${name}\``)),
      folder,
    ).toEqual([]);
  }
});

/** Types count as well, but a lazy `import()` does not. */
const staticImports = (file: string): readonly string[] =>
  [...readFileSync(join('source', file), 'utf8').matchAll(/^(?:import|export) [^;'"`]*?\bfrom '(\.[^']+)'/gm)].map(
    ([, name = '']) => normalize(join(dirname(file), name)),
  );

/** The names that are in a circle, or need one that is. */
function inCircles(needs: ReadonlyMap<string, readonly string[]>): readonly string[] {
  let open = needs;
  // Whoever needs nobody that is left is in no circle.
  for (let size = 0; size !== open.size;) {
    size = open.size;
    const left = open;
    open = new Map([...left].filter(([, needed]) => needed.some((name) => left.has(name))));
  }
  return [...open.keys()];
}

it('there are no import cycles between files, even for types', () => {
  expect(inCircles(new Map(files.map((file) => [file, staticImports(file)])))).toEqual([]);
});

const importsCodeOf = (file: string): readonly string[] =>
  [...readFileSync(join('source', file), 'utf8').matchAll(imports)]
    .filter(([statement]) => !statement.startsWith('import type '))
    .map(([, name, loaded]) => normalize(join(dirname(file), name ?? loaded ?? '')));

it('state imports only types from kubernetes', () => {
  const stateFiles = files.filter((file) => topOf(file) === 'state');
  expect(stateFiles.filter((file) => importsCodeOf(file).some((name) => topOf(name) === 'kubernetes'))).toEqual([]);
});

it('only one file calls the Kubernetes API', () => {
  const isCall = (name: string): boolean =>
    /^kubernetes\/(?!kubeconfig\/|client\/(proxy|tunnel|requests)\.ts)/.test(name);
  const callers = files.filter((file) => topOf(file) !== 'kubernetes' && importsCodeOf(file).some(isCall));
  expect(callers).toEqual(['program/kubernetes-calls.ts']);
});

it('the feed has one entry point', () => {
  const isInner = (file: string): boolean => dirname(file) === 'state/feed' && file !== 'state/feed/feed.ts';
  const users = files.filter((file) => dirname(file) !== 'state/feed' && staticImports(file).some(isInner));
  expect(users).toEqual([]);
});

/** All that these files load at once. */
function listLoadedWith(entries: readonly string[]): readonly string[] {
  const loaded = new Set(entries);
  for (const file of loaded) {
    const text = readFileSync(join('source', file), 'utf8');
    for (const [, name = ''] of text.matchAll(/^(?:import|export) (?!type )[^;'"`]*?\bfrom '(\.[^']+\.tsx?)'/gm))
      loaded.add(normalize(join(dirname(file), name)));
  }
  return [...loaded];
}

const engineFilePattern =
  /^(?:.*\.tsx|program\/engine|commands\/all|state\/(?:feed|doctor|run|findings|problems|incidents|health)|domain\/(?:run|problems|doctor\/checks))/;

describe('a command that prints a table', () => {
  const start = ['cli.ts', 'commands/main.ts'];
  // The live view is the command without a name, so the parser always has its definition.
  const listDefinitions = (loaded: readonly string[]): readonly string[] =>
    loaded.flatMap((file) => /^commands\/(?!view\/)(.+)\/command\.ts$/.exec(file)?.[1] ?? []);

  it.each([
    ['tabs', 'tables.ts'],
    ['views', 'services.ts'],
    ['views', 'etcd.ts'],
    ['extensions', 'list.ts'],
    ['kubeconfig', 'run.ts'],
    ['logs', 'run.ts'],
  ])('%s/%s loads no engine, feed, doctor or run, and no definition of another topic', (topic, file) => {
    const late = ['kubernetes/cluster/machines.ts', 'program/tabs/pod-reports.ts', 'program/resolve-selection.ts'];
    const loaded = listLoadedWith([...start, ...late, `commands/${topic}/command.ts`, `commands/${topic}/${file}`]);
    expect(loaded.filter((name) => engineFilePattern.test(name))).toEqual([]);
    expect(listDefinitions(loaded)).toEqual([topic]);
  });

  it('differs in that from one with a verdict', () => {
    const loaded = listLoadedWith([...start, 'commands/tabs/verdicts.ts']);
    expect(loaded.filter((name) => engineFilePattern.test(name))).toContain('state/feed/feed.ts');
  });
});

/** Each sender here asks for a `ChangePermit`, only reads, or is an exception that docs/dev/safety.md lists. */
it.each([
  ['issue a permit', /as (?:ChangePermit|Clearance|ClearedStep|GateTurn)\b|permit: .* as /, ['state/change-gate.ts']],
  ['start a supervised talosctl', /(?<!function )\bstartStep\(/, ['state/run/step-process.ts']],
  [
    'evict or delete a pod, or delete a Node',
    /(?<!function )\b(?:evictPods|deleteNode|deletePod)\(/,
    ['state/actions/node-objects.ts', 'state/drain/evict.ts'],
  ],
  [
    'write to Kubernetes',
    /\bapi\.(?:write|patch|tryPatch|remove|evict)\(/,
    [
      'kubernetes/cluster/lease.ts',
      'kubernetes/cluster/note-work.ts',
      'kubernetes/drain/change-nodes.ts',
      'kubernetes/drain/move-pods.ts',
    ],
  ],
  [
    'open a talosctl runner',
    /\btransport\.open\(|(?<!function )\bcreateTalosClient\(/,
    ['client', 'deploy/deploy', 'first-calls', 'jump/jump-transport', 'machine-names', 'transport'].map(
      (name) => `program/${name}.ts`,
    ),
  ],
])('no change goes around the gate: only the listed files %s', (_, pattern, allowed) => {
  const users = files.filter(
    (file) => topOf(file) !== 'simulator' && pattern.test(readFileSync(join('source', file), 'utf8')),
  );
  expect(users.sort()).toEqual(allowed);
});

/** These list or parse all commands. */
const wiring = /^commands\/(?:(?:all|arguments|compile-cache|help|load-arguments|main|options)\.ts|completion\/)/;

/** "domain/doctor"; the files at the root of a layer are one topic. */
const topicOf = (file: string): string => (wiring.test(file) ? 'commands/all' : dirname(file).split(sep, 2).join('/'));

it.each(['domain', 'state', 'commands', 'ui'])(
  'there are no import cycles between the subfolders of %s, even for types',
  (layer) => {
    const topics = Map.groupBy(
      files.filter((file) => topOf(file) === layer),
      topicOf,
    );
    const neededBy = (file: string): readonly string[] =>
      importsOf(file)
        .filter((name) => name.startsWith('.'))
        .map((name) => topicOf(normalize(join(dirname(file), name))))
        .filter((other) => other !== topicOf(file));
    expect(inCircles(new Map([...topics].map(([topic, own]) => [topic, own.flatMap(neededBy)])))).toEqual([]);
  },
);

/** The practice cluster is a program of its own, which names things as Talos does. */
it.each([
  ['talos-tui', files.filter((file) => topOf(file) !== 'simulator')],
  ['the practice cluster', files.filter((file) => topOf(file) === 'simulator')],
])('no two files of %s export the same name', (_, own) => {
  const exported = own.flatMap((file) => {
    const declared = readFileSync(join('source', file), 'utf8').matchAll(
      /^export (?:async )?(?:const|function\*?|type|interface|class) (\w+)/gm,
    );
    return [...new Set([...declared].map(([, name]) => name))].map((name) => ({ name, file }));
  });
  const shared = [...Map.groupBy(exported, ({ name }) => name)].filter(([, places]) => places.length > 1);
  expect(shared.map(([name, places]) => `${name}: ${places.map(({ file }) => file).join(', ')}`)).toEqual([]);
});

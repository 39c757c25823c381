import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { type BuildOptions, build, type Metafile, type Plugin } from 'esbuild';

type Outputs = Metafile['outputs'];

/** For each file in dist, also when it is joined with others. */
export const forNode = {
  bundle: true,
  platform: 'node',
  target: 'node26',
  format: 'esm',
  // Names stay for the traces of --debug. esbuild's keepNames sets each when it is loaded, which is slow.
  minifyWhitespace: true,
  minifySyntax: true,
  logLevel: 'warning',
} satisfies BuildOptions;

/** What these files load at once, with themselves. */
function loadedWith(outputs: Outputs, files: readonly string[]): ReadonlySet<string> {
  const loaded = new Set(files);
  for (const file of loaded) {
    for (const { path: other, kind, external } of outputs[file]?.imports ?? []) {
      if (kind === 'import-statement' && !external) loaded.add(other);
    }
  }
  return loaded;
}

/** Its exports, from the joined file, where each has a short name of its own: V8 keeps all of them in memory. */
function exportsOf(outputs: Outputs, file: string, from: string, isJoined: boolean): string {
  const prefix = `$${Object.keys(outputs).indexOf(file).toString(36)}_`;
  const names = (outputs[file]?.exports ?? []).map((name, index) =>
    isJoined ? `${prefix}${index} as ${name}` : `${name} as ${prefix}${index}`,
  );
  return `export { ${names.join(', ')} } from ${JSON.stringify(from)};\n`;
}

/** Has the files of a stage find each other, and those of earlier stages in their joined files. */
function withinStage(outputs: Outputs, joined: ReadonlyMap<string, string>): Plugin {
  return {
    name: 'within-stage',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^\.\// }, ({ path: imported, resolveDir, kind }) => {
        const file = path.relative('.', path.resolve(resolveDir, imported));
        const isOutside = kind === 'dynamic-import' || imported.startsWith('./start-');
        if (isOutside) return { path: imported, external: true };
        return joined.has(file) ? { path: file, namespace: 'joined' } : undefined;
      });
      onLoad({ filter: /.*/, namespace: 'joined' }, ({ path: file }) => ({
        contents: exportsOf(outputs, file, joined.get(file) ?? '', true),
        resolveDir: 'dist',
      }));
    },
  };
}

async function join(outputs: Outputs, files: readonly string[], plugin: Plugin): Promise<string> {
  const { outputFiles } = await build({
    ...forNode,
    stdin: {
      contents: files.map((file) => exportsOf(outputs, file, `./${path.basename(file)}`, false)).join(''),
      resolveDir: 'dist',
    },
    write: false,
    plugins: [plugin],
  });
  return outputFiles[0]?.text ?? '';
}

/**
 * esbuild makes a file of what the same parts of the program share: with all that is loaded late these are 130 at the
 * start, which takes longer than what is in them. So those that are loaded together are joined. What is loaded later
 * finds them where they were, as files that only pass on the joined ones' exports.
 *
 * @param stages - the sources that begin each stage of the start, in order
 */
export async function joinStages({ outputs }: Metafile, stages: readonly (readonly string[])[]): Promise<void> {
  const entries = Object.entries(outputs).flatMap(([file, { entryPoint }]) =>
    entryPoint === undefined ? [] : [{ file, source: entryPoint }],
  );
  const filesOf = (sources: readonly string[]): ReadonlySet<string> =>
    loadedWith(
      outputs,
      entries.filter(({ source }) => sources.includes(source)).map(({ file }) => file),
    );
  const joined = new Map<string, string>();
  const texts = new Map<string, string>();
  for (const sources of stages) {
    const files = [...filesOf(sources)].filter((file) => !joined.has(file));
    const name = `./start-${texts.size + 1}.js`;
    texts.set(path.join('dist', name), await join(outputs, files, withinStage(outputs, new Map(joined))));
    for (const file of files) joined.set(file, name);
  }
  for (const [file, name] of joined) texts.set(file, exportsOf(outputs, file, name, true));
  for (const [file, text] of texts) writeFileSync(file, text);
}

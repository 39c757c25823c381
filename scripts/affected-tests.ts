import { basename, dirname, join } from 'node:path';

// Vitest's own --changed follows only imports. Our tests also read recordings, the manual and the source, and start the bundle.

const importPattern = /(?:from |import\(?|import )'(\.[^']+)'/g;
/** A changed type cannot fail a test, and the type checker covers it. */
const typeImportPattern = /^(?:import|export) type [^;']*from '[^']+'/gm;
const setupPattern =
  /^(package(-lock)?\.json|vitest\.config\.ts|test\/helpers\/(load-tsx|resolve-directly|property-seed|reset-shared|ink-for-commonjs|no-owner-stacks|simulation\/setup)\.ts)$/;
const programPattern = /^(source|bin|scripts)\//;
const wholeProgramTestPattern = /^test\/((scenarios|e2e|real)\/|(terminal|simulator)\/.*\.e2e\.)/;

const toSnapshotOwner = (file: string): string => file.replace(/__snapshots__\/(.+)\.snap$/, '$1');

/** What a test that reads this file has in its code. */
function listMentions(file: string): readonly string[] {
  const [top = ''] = file.split('/');
  if (file.startsWith('test/fixtures/')) return ['fixtures'];
  if (top === 'source') return ["'source'", "'source/*", `'${file}'`];
  return top === 'docs' ? ["'docs", '`docs/', '/docs/'] : [`'${basename(file)}'`, `${file}'`];
}

/** @param code - the text of every TypeScript file, by its path */
export function listAffectedTests(changed: readonly string[], code: ReadonlyMap<string, string>) {
  const tests = [...code.keys()].filter((file) => /\.test\.tsx?$/.test(file));
  if (changed.some((file) => setupPattern.test(file))) return { direct: tests, throughProgram: [] };
  const imports = [...code].flatMap(([file, text]) =>
    [...text.replace(typeImportPattern, '').matchAll(importPattern)].map(([, path = '']) => ({
      file,
      imported: join(dirname(file), path),
    })),
  );
  const importers = Map.groupBy(imports, ({ imported }) => imported);

  function findUsers(files: readonly string[]): ReadonlySet<string> {
    const mentions = [...new Set(files.flatMap(listMentions))];
    const readers = [...code].filter(
      ([file, text]) => !file.startsWith('source/') && mentions.some((one) => text.includes(one)),
    );
    const users = new Set([...files.map(toSnapshotOwner), ...readers.map(([file]) => file)]);
    for (const user of users) for (const { file } of importers.get(user) ?? []) users.add(file);
    return users;
  }

  const outsideProgram = changed.filter((file) => !programPattern.test(file));
  const ofAll = findUsers(changed);
  const ofOthers = findUsers(outsideProgram);
  const direct = tests.filter((file) => (wholeProgramTestPattern.test(file) ? ofOthers : ofAll).has(file));
  const others = tests.filter((file) => wholeProgramTestPattern.test(file) && !direct.includes(file));
  return { direct, throughProgram: outsideProgram.length < changed.length ? others : [] };
}

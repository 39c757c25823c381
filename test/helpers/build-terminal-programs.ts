import { build } from 'esbuild';

/** Dozens of tests start these programs, and Ink's many files would take a second to load each time. */
export default async function setup(): Promise<void> {
  await build({
    entryPoints: ['test/fixtures/terminal/*-program.ts'],
    outdir: 'dist/test',
    bundle: true,
    platform: 'node',
    format: 'esm',
    splitting: true,
    external: ['react-devtools-core'],
    define: { 'process.env.NODE_ENV': '"production"' },
    banner: { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" },
  });
}

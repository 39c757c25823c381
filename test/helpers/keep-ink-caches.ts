interface InkOutput {
  caches: { readonly styledChars: ReadonlyMap<string, unknown> };
  get(): unknown;
}

const maxLines = 2000;

// Ink measures every character anew for each frame. Its caches depend only on the text, so the frames can share them.
const { prototype }: { prototype: InkOutput & { sharesCaches?: true } } = (
  await import(new URL('output.js', import.meta.resolve('ink')).href)
).default;
const { get, sharesCaches } = prototype;
let shared: InkOutput['caches'] | undefined;

function getWithSharedCaches(this: InkOutput): unknown {
  if (!shared || shared.styledChars.size > maxLines) shared = this.caches;
  this.caches = shared;
  return get.call(this);
}

// Vitest runs this again for each test file.
if (!sharesCaches) Object.assign(prototype, { get: getWithSharedCaches, sharesCaches: true });

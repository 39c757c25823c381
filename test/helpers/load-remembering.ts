import { registerHooks } from 'node:module';
import { rememberedFunctions } from './remembered-results.ts';

const sourceUrl = new URL('../../source/', import.meta.url).href;
const importLine = `import { rememberResults } from ${JSON.stringify(import.meta.resolve('./remembered-results.ts'))};`;

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    const name = rememberedFunctions[url.replace(sourceUrl, '')];
    return name
      ? { ...loaded, source: `${loaded.source}\n${importLine}\n${name} = rememberResults(${name});` }
      : loaded;
  },
});

import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';

const root = path.join(import.meta.dirname, '../../../source');
const sources = readdirSync(root, { recursive: true, encoding: 'utf8' })
  .filter((file) => /\.tsx?$/.test(file) && !file.startsWith('simulator'))
  .map((file) => ({
    file,
    code: readFileSync(path.join(root, file), 'utf8').replace(/^\s*(?:\/?\*|\/\/).*$/gm, ''),
  }));

/** How a command looks that is written out instead of made from a step. */
const writtenOut = [
  /\bkubectl (?:-n|\$\{|(?:cordon|uncordon|drain|delete|label|taint|patch|apply|rollout|get|describe) )/,
  /\btalosctl(?: [a-z-]+)* -n /,
  /\b(?:run|try|by hand):? `?(?:talosctl|talos-tui) /,
  /\b(?:run|instead): [`'](?:talosctl|talos-tui|kubectl)\b/,
];

/** Files whose commands are for no particular cluster, and why. */
const exempt: Readonly<Record<string, string>> = {
  'commands/aliases.ts': 'a usage error comes before any cluster is open',
  'commands/actions/command.ts': 'help and usage errors',
  'commands/recovery/command.ts': 'help and usage errors',
  'config/patch-answers.ts': '`trust` is about ./config.json',
  'folder/complete-configs.ts': '`trust` is about a folder',
  'folder/prepared-folder.ts': '`trust` is about a folder',
  'config/resolve-config-file.ts': '`trust` is about ./config.json',
  'ui/actions/actions-page.ts': 'the list is short; `commandsAtCursor` completes what is copied',
};

/** Phrases that only name a command, a finding's reading (`toReadStep` completes it). */
const mentions =
  /(?:not|[Nn]ever) run talosctl|'kubectl get (?:nodes|events -A|pods(?:,nodes)? -A)'|const command = objects && `kubectl get |so kubectl |talos-tui docs /;

it('no message hard-codes a command without its cluster options', () => {
  const found = sources
    .filter(({ file }) => !(file in exempt))
    .flatMap(({ file, code }) =>
      code
        .split('\n')
        .filter((line) => writtenOut.some((form) => form.test(line)) && !mentions.test(line))
        .map((line) => `${file}: ${line.trim()}`),
    );
  expect(found).toEqual([]);
});

/** The user manual's pages, in reading order. docs/ is not installed, so messages refer to `talos-tui docs`. */
export const manualPages = [
  'install',
  'tour',
  'screen',
  'logs',
  'upgrade',
  'tuppr',
  'maintain',
  'backup',
  'machine-config',
  'deploy',
  'jump-host',
  'troubleshooting',
  'assistants',
  'privacy',
  'commands',
  'keys',
  'configuration',
  'json',
  'practice',
] as const;

export type ManualPage = (typeof manualPages)[number];

/** These topics had their own pages in earlier versions. */
const pageByFormerTopic: Readonly<Record<string, ManualPage>> = {
  omni: 'install',
  health: 'screen',
  node: 'screen',
  notifications: 'screen',
  terminals: 'screen',
  storage: 'upgrade',
  'upgrade-kubernetes': 'upgrade',
  apply: 'machine-config',
  'configuration-as-code': 'machine-config',
  convert: 'machine-config',
  doctor: 'troubleshooting',
  'upgrade-checks': 'troubleshooting',
};

/** Finds a page by its name, file name or former topic. Returns null if there is none. */
export function findManualPage(typed: string): ManualPage | null {
  const name = typed.replace(/^docs\/|\.md$/g, '');
  if (Object.hasOwn(pageByFormerTopic, name)) return pageByFormerTopic[name] ?? null;
  return manualPages.find((page) => page === name) ?? null;
}

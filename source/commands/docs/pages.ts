/** The user manual's pages, in reading order. docs/ is not installed, so messages refer to `talos-tui docs`. */
export const manualSections = {
  Start: ['install', 'tour'],
  Watch: ['screen', 'troubleshooting'],
  Upgrade: ['upgrade', 'kubernetes', 'extensions', 'tuppr'],
  Logs: ['logs'],
  'Other work': ['maintain', 'backup', 'machine-config', 'deploy'],
  Connect: ['jump-host', 'assistants', 'privacy'],
  Reference: ['commands', 'keys', 'configuration', 'json', 'problems', 'practice'],
} as const;

export const manualPages = Object.values(manualSections).flat();

export type ManualPage = (typeof manualPages)[number];

/** These topics had their own pages in earlier versions. */
const pageByFormerTopic: Readonly<Record<string, ManualPage>> = {
  omni: 'install',
  health: 'screen',
  node: 'screen',
  notifications: 'screen',
  terminals: 'screen',
  storage: 'upgrade',
  'upgrade-kubernetes': 'kubernetes',
  apply: 'machine-config',
  'configuration-as-code': 'machine-config',
  convert: 'machine-config',
  doctor: 'troubleshooting',
  'upgrade-checks': 'problems',
};

/** Finds a page by its name, file name or former topic. Returns null if there is none. */
export function findManualPage(typed: string): ManualPage | null {
  const name = typed.replace(/^docs\/|\.md$/g, '');
  if (Object.hasOwn(pageByFormerTopic, name)) return pageByFormerTopic[name] ?? null;
  return manualPages.find((page) => page === name) ?? null;
}

/** The user manual's pages, in reading order. docs/ is not installed, so messages refer to `talos-tui docs`. */
export const manualSections = {
  Start: ['install', 'tour'],
  Watch: ['screen', 'troubleshooting', 'pools', 'monitoring'],
  Upgrade: ['upgrade', 'kubernetes', 'extensions', 'tuppr'],
  Logs: ['logs'],
  'Other work': ['maintain', 'backup', 'machine-config', 'deploy'],
  Connect: ['jump-host', 'assistants', 'privacy'],
  Reference: ['commands', 'keys', 'configuration', 'json', 'json-fields', 'problems', 'limits', 'practice'],
} as const;

export const manualPages = Object.values(manualSections).flat();

export type ManualPage = (typeof manualPages)[number];

/** Released command lines ask for these topics, which have no page of their own. */
const pageByTopic: Readonly<Record<string, ManualPage>> = {
  doctor: 'troubleshooting',
  'upgrade-kubernetes': 'kubernetes',
};

/** Finds a page by its name or file name. Returns null if there is none. */
export function findManualPage(typed: string): ManualPage | null {
  const name = typed.replace(/^docs\/|\.md$/g, '');
  if (Object.hasOwn(pageByTopic, name)) return pageByTopic[name] ?? null;
  return manualPages.find((page) => page === name) ?? null;
}

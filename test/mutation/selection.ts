const sourcePattern = /^source\/.*\.tsx?$/;

/** Splits the changed source files into those that a group tries and those that no group lists. */
export function selectChangedSources(
  changed: readonly string[],
  groups: readonly { readonly rules: readonly string[] }[],
): { readonly grouped: readonly string[]; readonly ungrouped: readonly string[] } {
  const listed = new Set(groups.flatMap(({ rules }) => rules));
  const sources = [...new Set(changed)].filter((file) => sourcePattern.test(file)).sort();
  return {
    grouped: sources.filter((file) => listed.has(file)),
    ungrouped: sources.filter((file) => !listed.has(file)),
  };
}

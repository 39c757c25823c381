/** What nobody says: "1 members", "0 of 1 workers", "0 of 0 members", "all 2 nodes". */
const nonsense =
  /(?<![-\w.:])1 (?:nodes|members|workers|control planes|pods|checks|services|steps|volumes)\b|\b0 of \d+ (?:nodes|workers)|\b0 of 0\b|\b0 pods|\ball [012] /i;

/** The texts in which something is counted as nobody would. */
export const miscounted = (texts: readonly string[]): readonly string[] => texts.filter((text) => nonsense.test(text));

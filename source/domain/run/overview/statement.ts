/** A sentence about a run. The screen gives each role a mark and a colour. */
export interface Statement {
  readonly role: 'problem' | 'warning' | 'success' | 'fact' | 'advice';
  readonly text: string;
}

export const toStatements = (role: Statement['role'], texts: readonly string[]): readonly Statement[] =>
  texts.map((text) => ({ role, text }));

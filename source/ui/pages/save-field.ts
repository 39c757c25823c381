import type { PageName } from '../core/page-names.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { closePageField, getPageViewState, showFieldError } from './commands.ts';
import type { FieldDefinition } from './page.ts';

/**
 * Creates a field that asks for a path and writes the lines to that file.
 * @param contentName - e.g. "the report"
 */
export function defineSaveField(
  page: PageName,
  contentName: string,
  getLines: (screen: Screen) => readonly string[],
): FieldDefinition {
  async function* lines(screen: Screen): AsyncGenerator<string> {
    yield* getLines(screen);
  }

  async function save(screen: Screen, field: PageField): Promise<void> {
    const result = await screen.exporter.save(field.state.text, lines(screen));
    if ('sentence' in result) screen.showNote(result.sentence);
    // The user may have left or edited the field while the file was being written.
    if (getPageViewState(screen, page).field?.state !== field.state) return;
    if ('problem' in result) showFieldError(screen, page, field, result.problem);
    else closePageField(screen, page);
  }

  return {
    label: () => ` write ${contentName} to:`,
    hint: () => 'Esc cancels',
    submit: (screen, field) => void save(screen, field),
  };
}

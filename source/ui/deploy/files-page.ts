import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { DeployChoices } from '../../domain/deploy/choices.ts';
import { type DeployFile, isChangedDeployFile, isNewDeployFile } from '../../domain/deploy/patches.ts';
import { displayWidth, padEnd } from '../../text/width.ts';
import type { DeploySource, Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { type Line, span, type Tone, toLine, wrapHanging } from '../text/lines.ts';
import { writeDeployFiles } from './commands.ts';
import { deployStatusLines, getDeploySession } from './deploy-view.ts';

/** Only comments are wrapped, because indentation is significant in the other lines. */
const formatFileLine = (line: string, columns: number): readonly Line[] =>
  line.startsWith('# ') ? wrapHanging(' # ', line.slice(2), columns, 'dim') : [toLine(` ${line}`)];

/** Shows the file. If it replaces an existing one, the removed and added lines are marked. */
function filePreviewLines(file: DeployFile, columns: number): readonly Line[] {
  const { text, before } = file;
  if (!isChangedDeployFile(file)) {
    return text
      .trimEnd()
      .split('\n')
      .flatMap((line) => formatFileLine(line, columns));
  }
  const [newLines, oldLines] = [text, before ?? ''].map((one) => one.trimEnd().split('\n'));
  const removed = (oldLines ?? []).filter((line) => !newLines?.includes(line));
  return [
    ...removed.map((line) => toLine(` - ${line}`, 'blocked')),
    ...(newLines ?? []).map((line) =>
      oldLines?.includes(line) ? toLine(`   ${line}`) : toLine(` + ${line}`, 'passed'),
    ),
  ];
}

const describeFileStatus = (file: DeployFile): readonly [string, Tone] => {
  if (isNewDeployFile(file)) return ['new', 'passed'];
  return isChangedDeployFile(file) ? ['replaces your file', 'warning'] : ['unchanged', 'dim'];
};

function describeSideEffects({ factory, isPractice }: DeploySource, { cluster }: DeployChoices): string {
  const images = isPractice ? '' : `${factory} will build the images. `;
  return cluster.joins
    ? `${images}Your talosconfig stays as it is.`
    : `${images}Your talosconfig gets the context ${cluster.name}, which becomes the current one.`;
}

function buildPageContent(screen: Screen, columns: number): PageContent {
  const { source } = getDeploySession(screen);
  const { choices } = screen.view.getState().deploy;
  const head = deployStatusLines(source.store.getState(), columns);
  if (!choices || choices.cluster.isPrepared) {
    const message = `The configurations come from ${source.folder}. Nothing is written there. Press ${keyLabel('write', 'w')} to continue.`;
    return { head, rows: [], keys: [], title: 'files', details: wrapHanging(' ', message, columns) };
  }
  const files = source.store.getState().files ?? [];
  const { cursor } = getPageViewState(screen, 'deploy-files');
  const file = files.find((one) => one.file === cursor) ?? files[0];
  const width = Math.max(0, ...files.map((one) => displayWidth(one.file))) + 2;
  const hasSecrets = choices.cluster.joins && source.running?.isInFolder;
  const secrets = hasSecrets ? '' : ' and secrets.yaml';
  return {
    head: [
      ...head,
      ...wrapHanging(
        ' ',
        `Press ${keyLabel('write', 'w')} to write these files${secrets} to ${source.folder}.`,
        columns,
      ),
      ...wrapHanging(' ', describeSideEffects(source, choices), columns, 'dim'),
    ],
    rows: files.map((one) => {
      const [message, tone] = describeFileStatus(one);
      return [span(padEnd(one.file, width)), span(message, tone)];
    }),
    keys: files.map((one) => one.file),
    title: file?.file ?? '',
    details: file ? filePreviewLines(file, columns) : [],
  };
}

/** This page previews the files that will be written into the folder. */
export const deployFilesPage: PageDefinition = {
  content: buildPageContent,
  field: defineConfirmField('deploy-files', {
    ask: () => ({ word: 'replace', purpose: 'overwrite your files' }),
    confirmed: writeDeployFiles,
  }),
};

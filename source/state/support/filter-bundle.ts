import { hideSecrets } from '../../domain/secrets/secrets.ts';
import {
  classifyBundleFile,
  hideProcessArguments,
  omittedFileText,
  withoutResourceSecrets,
} from '../../domain/support/bundle-secrets.ts';
import { createTurnLimit } from '../../event-loop/turns.ts';
import { changeYamlDocuments } from '../../text/yaml.ts';
import { readZipFiles, writeZipFiles, type ZipFile } from './zip.ts';

const maxBusyMs = 20;
const linesPerTurn = 500;

/** A private key spans several lines, which a message does not. */
const privateKeyPattern = /-----BEGIN [A-Z\d ]{0,30}PRIVATE KEY-----[^-]{0,20000}/g;

async function filterLog(text: string, takeTurn: () => Promise<void>): Promise<string> {
  const lines = text.replace(privateKeyPattern, '[hidden]').split('\n');
  for (const [index, line] of lines.entries()) {
    if (index % linesPerTurn === 0) await takeTurn();
    lines[index] = hideSecrets(line);
  }
  return lines.join('\n');
}

async function filterFile({ name, content }: ZipFile, takeTurn: () => Promise<void>): Promise<string> {
  switch (classifyBundleFile(name)) {
    case 'omitted':
      return omittedFileText;
    case 'yaml':
      return changeYamlDocuments(content.toString(), withoutResourceSecrets) ?? omittedFileText;
    case 'processes':
      return hideProcessArguments(content.toString());
    case 'text':
      return filterLog(content.toString(), takeTurn);
  }
}

/** Copies a bundle without its secrets. It stops early if aborted. @throws if a file cannot be read or written */
export function filterBundle(from: string, to: string, signal: AbortSignal): Promise<void> {
  const takeTurn = createTurnLimit(maxBusyMs);
  async function* listFiltered(): AsyncGenerator<ZipFile> {
    for await (const file of readZipFiles(from)) {
      if (signal.aborted) return;
      yield { ...file, content: Buffer.from(await filterFile(file, takeTurn)) };
    }
  }
  return writeZipFiles(to, listFiltered());
}

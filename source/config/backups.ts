import path from 'node:path';
import { formatFileTimestamp } from '../text/file-text.ts';
import { createFileAtomically, makePrivateFolder } from './private-file.ts';

/**
 * Saves the old content of one of the user's files, and returns the path of the copy. Beside the original, a copy would
 * escape the .gitignore that protects its secrets, and some tools would read it as a patch.
 * @throws a file system error
 */
export async function saveBackup(stateFolder: string, original: string, content: string | Uint8Array): Promise<string> {
  const folder = path.join(stateFolder, 'backups');
  await makePrivateFolder(folder);
  // Files of one name may come from several folders at the same time.
  const name = `${path.basename(original)}.bak-${formatFileTimestamp(Date.now())}`;
  for (let count = 1; ; count++) {
    const backup = path.join(folder, count === 1 ? name : `${name}-${count}`);
    try {
      await createFileAtomically(backup, (file) => file.writeFile(content));
      return backup;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

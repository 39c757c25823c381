import { saveBackup } from '../config/backups.ts';
import { createFileAtomically, replaceFileAtomically } from '../config/private-file.ts';
import type { AtomicFileWriters } from '../state/kubeconfig/kubeconfig-target.ts';

/** For the user's talosconfig and kubeconfig. */
export const createFileWriters = (stateFolder: string): AtomicFileWriters => ({
  createFile: createFileAtomically,
  replaceFile: replaceFileAtomically,
  saveBackup: (original, content) => saveBackup(stateFolder, original, content),
});

import { open } from 'node:fs/promises';
import yauzl from 'yauzl';
import yazl from 'yazl';
import { sanitizeLine } from '../../text/sanitize.ts';

export interface ZipEntry {
  readonly name: string;
  /** The uncompressed size, in bytes. */
  readonly size: number;
}

export interface ZipFile {
  readonly name: string;
  readonly modifiedAt: Date;
  readonly content: Buffer;
}

async function* listFiles(archive: yauzl.ZipFile): AsyncGenerator<yauzl.Entry> {
  for await (const entry of archive.eachEntry()) {
    if (!entry.fileName.endsWith('/')) yield entry;
  }
}

/** Lists the files in a ZIP archive. Returns null if it is not one, or is damaged. @throws a file system error */
export async function readZipEntries(path: string): Promise<readonly ZipEntry[] | null> {
  try {
    const files = await Array.fromAsync(listFiles(await yauzl.openPromise(path)));
    return files.map((file) => ({ name: sanitizeLine(file.fileName), size: file.uncompressedSize }));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall) throw error;
    return null;
  }
}

/** Yields the files that `readZipEntries` lists, one at a time. @throws if the archive cannot be read */
export async function* readZipFiles(path: string): AsyncGenerator<ZipFile> {
  const archive = await yauzl.openPromise(path);
  for await (const file of listFiles(archive)) {
    const stream = await archive.openReadStreamPromise(file);
    const content = Buffer.concat(await Array.fromAsync<Buffer>(stream));
    yield { name: file.fileName, modifiedAt: file.getLastModDate(), content };
  }
}

/** Writes a new archive that only its owner can read. @throws a file system error */
export async function writeZipFiles(path: string, files: AsyncIterable<ZipFile>): Promise<void> {
  const archive = new yazl.ZipFile();
  for await (const { name, modifiedAt, content } of files) archive.addBuffer(content, name, { mtime: modifiedAt });
  archive.end();
  await using target = await open(path, 'wx', 0o600);
  for await (const chunk of archive.outputStream) await target.writeFile(chunk);
}

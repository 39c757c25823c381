import yazl from 'yazl';

export interface ZipInputFile {
  readonly name: string;
  readonly text: string;
}

/** The files are small, so they are stored uncompressed. */
export async function createZipArchive(files: readonly ZipInputFile[]): Promise<Uint8Array> {
  const archive = new yazl.ZipFile();
  for (const { name, text } of files) archive.addBuffer(Buffer.from(text), name, { compress: false });
  archive.end();
  return Buffer.concat(await Array.fromAsync(archive.outputStream, (chunk) => Buffer.from(chunk)));
}

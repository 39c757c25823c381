import { mkdir, readdir, readFile, readlink, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createFileAtomically, makePrivateFolder, replaceFileAtomically } from '../../source/config/private-file.ts';
import { temporaryPlaces } from './temporary-places.ts';

async function setUp() {
  const { workingDirectory: folder } = await temporaryPlaces();
  return { folder, path: join(folder, 'file') };
}

describe.each([
  ['replaceFile', replaceFileAtomically],
  ['createFile', createFileAtomically],
])('%s', (_name, write) => {
  it('writes the file with mode 0600 and leaves no temporary file', async () => {
    const { folder, path } = await setUp();
    await write(path, (file) => file.writeFile('text'));
    expect(await readFile(path, 'utf8')).toBe('text');
    expect((await stat(path)).mode & 0o777).toBe(0o600);
    expect(await readdir(folder)).toEqual(['file']);
  });

  it('does not expose the file until it is fully written', async () => {
    const { folder, path } = await setUp();
    await write(path, async (file) => {
      await file.writeFile('half');
      expect(await readdir(folder)).not.toContain('file');
    });
  });

  it('leaves nothing behind when the disk is full', async () => {
    const { folder, path } = await setUp();
    const full = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
    const written = write(path, async (file) => {
      await file.writeFile('half');
      throw full;
    });
    await expect(written).rejects.toBe(full);
    expect(await readdir(folder)).toEqual([]);
  });

  it('accepts a 255-character file name', async () => {
    const { folder } = await setUp();
    const name = 'n'.repeat(255);
    await write(join(folder, name), (file) => file.writeFile('text'));
    expect(await readdir(folder)).toEqual([name]);
  });
});

describe('an existing file', () => {
  it('is unchanged if replacing it fails', async () => {
    const { folder, path } = await setUp();
    await writeFile(path, 'before');
    await expect(replaceFileAtomically(path, () => Promise.reject(new Error('broken')))).rejects.toThrow('broken');
    expect(await readFile(path, 'utf8')).toBe('before');
    expect(await readdir(folder)).toEqual(['file']);
  });

  it('is replaced, not followed, if it is a symbolic link', async () => {
    const { folder, path } = await setUp();
    const target = join(folder, 'target');
    await writeFile(target, 'before');
    await symlink(target, path);
    await replaceFileAtomically(path, (file) => file.writeFile('after'));
    expect(await readFile(target, 'utf8')).toBe('before');
    expect(await readFile(path, 'utf8')).toBe('after');
  });

  it('is kept by createFileAtomically, even if created concurrently or a broken symbolic link', async () => {
    const { folder, path } = await setUp();
    const late = createFileAtomically(path, async (file) => {
      await file.writeFile('mine');
      await writeFile(path, 'theirs');
    });
    await expect(late).rejects.toMatchObject({ code: 'EEXIST' });
    expect(await readFile(path, 'utf8')).toBe('theirs');
    const link = join(folder, 'link');
    await symlink('nowhere', link);
    await expect(createFileAtomically(link, (file) => file.writeFile('x'))).rejects.toMatchObject({ code: 'EEXIST' });
    expect(await readlink(link)).toBe('nowhere');
    expect((await readdir(folder)).sort()).toEqual(['file', 'link']);
  });
});

describe('makePrivateFolder', () => {
  it('creates parent folders, and restricts an existing folder to mode 0700', async () => {
    const { folder } = await setUp();
    const open = join(folder, 'a', 'b');
    await mkdir(open, { recursive: true, mode: 0o755 });
    await makePrivateFolder(open);
    expect((await stat(open)).mode & 0o777).toBe(0o700);
    await makePrivateFolder(join(folder, 'c', 'd'));
    expect((await stat(join(folder, 'c', 'd'))).mode & 0o777).toBe(0o700);
  });
});

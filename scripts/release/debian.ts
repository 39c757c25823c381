import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { completionScriptByShell } from '../../source/commands/completion/run.ts';

const architectures: Readonly<Record<string, string>> = { 'linux-x64': 'amd64', 'linux-arm64': 'arm64' };

const licences = ['LICENSE', 'dist/LICENSES.txt', 'dist/LICENSE-node.txt'];

/** A candidate, 1.0.0-rc.1, sorts before its release only with a tilde. */
export const debianVersion = (version: string): string => version.replace('-', '~');

/** @param executable - for this platform @returns the name of the package in `folder` */
export function makeDebianPackage(
  { version, description }: { readonly version: string; readonly description: string },
  platform: string,
  executable: string,
  folder: string,
): string {
  const root = mkdtempSync(join(tmpdir(), 'talos-tui-debian-'));
  const put = (name: string, content: string | Buffer): void => {
    const path = join(root, name);
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    writeFileSync(path, content, { mode: 0o644 });
  };
  try {
    chmodSync(root, 0o755);
    const architecture = architectures[platform];
    put(
      'DEBIAN/control',
      `Package: talos-tui
Version: ${debianVersion(version)}
Architecture: ${architecture}
Maintainer: the talos-tui authors <talos-tui@localhost>
Section: admin
Priority: optional
Depends: libatomic1, libc6 (>= 2.28), libgcc-s1, libstdc++6 (>= 9)
Suggests: openssh-client
Description: ${description}
`,
    );
    put('usr/share/man/man1/talos-tui.1.gz', gzipSync(readFileSync('dist/talos-tui.1'), { level: 9 }));
    put('usr/share/bash-completion/completions/talos-tui', completionScriptByShell.bash);
    put('usr/share/zsh/vendor-completions/_talos-tui', completionScriptByShell.zsh);
    put('usr/share/fish/vendor_completions.d/talos-tui.fish', completionScriptByShell.fish);
    const copyright = licences.map((file) => readFileSync(file, 'utf8')).join('\n\n');
    put('usr/share/doc/talos-tui/copyright', copyright);
    const program = join(root, 'usr/bin/talos-tui');
    mkdirSync(dirname(program));
    copyFileSync(executable, program);
    chmodSync(program, 0o755);
    const name = `talos-tui_${version}_${architecture}.deb`;
    // The executable hardly shrinks any more with the strongest compression, which takes minutes.
    const build = ['--build', '--root-owner-group', '-Zxz', '-z1', root, join(folder, name)];
    execFileSync('dpkg-deb', build, { stdio: 'inherit' });
    return name;
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

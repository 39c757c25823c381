import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const lines = globSync('source/domain/{doctor/**/*,cluster/etcd/etcd-text}.ts')
  .flatMap((file) => readFileSync(file, 'utf8').split('\n'))
  .filter((line) => !/^\s*(?:\/[/*]|\*)/.test(line));
const texts = lines
  .flatMap((line) => line.match(/'[^']*'|`[^`]*`|"[^"]*"/g) ?? [])
  .filter((text) => text.includes(' '));

it('no remedy needs a shell on the machine', () => {
  const toolPattern =
    /\b(?:xfs_repair|e2fsck|fsck|systemctl|journalctl|crictl|ctr|etcdctl|smartctl|ethtool|modprobe|sudo|ssh|chmod|umount|nslookup|dig|rm -|sysctl -)\b/;
  expect(texts.length).toBeGreaterThan(300);
  expect(texts.filter((text) => toolPattern.test(text))).toEqual([]);
});

it('no remedy asks for a file, a package or a service that Talos cannot have', () => {
  const pattern =
    /\b(?:apt|dnf|yum) install|\b(?:edit|create|provide) \/(?:etc|usr|run)\b|\b(?:start|install|enable) (?:systemd|Docker)/i;
  expect(texts.filter((text) => pattern.test(text))).toEqual([]);
});

it('a remedy sends the user only to a log that its finding does not quote', () => {
  const advice = texts.flatMap((text) => /\b(?:check|read|see) [^.]*? logs?\b[^.'`]*/i.exec(text) ?? []);
  expect(advice.sort()).toEqual([
    // An application's own log is never quoted.
    'Check that its value and host fit the error, then the controller-runtime log',
    'Check that the provisioner of the claim’s StorageClass is running, and read its log',
    'Check that the server named in the pod’s log is running, and that the name and port are right',
    'Check the kernel log for the boot step that blocks it',
    'Check the log of the job’s last pod',
    'Check the pod’s log for what it waits for',
    'Check the pod’s log for what it waits for',
    expect.stringContaining('the pod’s log'),
    'check the kernel log',
    'check the log of the storage system’s operator',
    'read the new pod’s log',
    'read the new pod’s log',
  ]);
});

it('no remedy advises undoing a change that nobody knows of', () => {
  expect(texts.filter((text) => /\b(?:undo (?:any|the last|that)|(?:last|recent) change)\b/i.test(text))).toEqual([]);
});

it('a remedy advises restarting the kubelet only with a reason', () => {
  expect(texts.filter((text) => /\brestart(?:ing)? the kubelet/i.test(text)).sort()).toEqual([
    expect.stringContaining('The API server responds to others'),
    expect.stringContaining('Reserve huge pages'),
  ]);
});

it('no remedy just tells the user to fix the error or to look for its cause', () => {
  const emptyPattern = /\bfix (?:what|(?:the|this|that|its) (?:error|problem|cause))|\b(?:look for|find) the cause/i;
  expect(texts.filter((text) => emptyPattern.test(text))).toEqual([]);
});

/** The texts that begin like a sentence and end with a full stop. A placeholder counts as one word. */
const sentences = texts
  .map((text) => text.slice(1, -1).replace(/\$\{[^}]*\}/g, 'NAME'))
  .filter((text) => /^(?:[A-Z]|etcd ).*\.(?: ?NAME)?$/.test(text));

it('a remedy names its subject before any pronoun, because the live view shows it without its finding', () => {
  const pronounFirstPattern =
    /^(?:(?:This|That|These|Those) |(?:\w+ (?:that |in |up |off |until |whether )?)?(?:it|its|they|their|them)\b)/i;
  expect(sentences.length).toBeGreaterThan(300);
  expect(sentences.filter((text) => pronounFirstPattern.test(text))).toEqual([]);
});

it('a remedy fits three rows, unless it is about corrupt etcd data', () => {
  expect(sentences.filter((text) => text.length > 3 * 76)).toEqual([expect.stringContaining('whose data is wrong')]);
});

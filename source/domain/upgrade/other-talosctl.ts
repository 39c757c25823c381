import { getLastValue } from '../base/loaded.ts';
import { makeFinding, makeWarning } from '../preflight/finding.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { chooseTalosctl } from '../preflight/planned-commands.ts';
import type { Finding, TalosctlProgram } from '../preflight/survey.ts';
import { getMinorVersion, isFullVersion } from '../talos/minor-versions.ts';
import { findLatestStablePatch } from '../talos/releases.ts';
import { judgeTalosctl } from '../talos/talosctl-fit.ts';
import { compareVersions } from '../talos/versions.ts';

type TalosctlInput = Pick<PlanInput, 'survey' | 'releases' | 'remoteHost'>;

interface VersionChange {
  readonly from: string;
  readonly to: string;
  /** A rollback pulls no image. */
  readonly isRollback?: boolean | undefined;
}

const getDownloadFolder = (version: string): string => `~/talosctl-${version}`;

/** One line for any POSIX shell on Linux or macOS. The file gets its final name only if its checksum is the release's. */
function formatDownloadCommand(version: string): string {
  const folder = getDownloadFolder(version);
  const steps = [
    `mkdir -p ${folder}`,
    `cd ${folder}`,
    "f=talosctl-$(uname -sm | tr 'A-Z ' a-z- | sed 's/x86_64/amd64/;s/aarch64/arm64/')",
    `curl -fLO "https://github.com/siderolabs/talos/releases/download/${version}/{$f,sha256sum.txt}"`,
    'grep -Fx "$(sha256sum $f || shasum -a 256 $f)" sha256sum.txt',
    'install $f talosctl',
  ];
  return `(${steps.join(' && ')})`;
}

function describeSetting({ minor }: TalosctlProgram, path: string, isRemote: boolean): string {
  if (minor !== null) return `set talosctl.perMinor to {"${minor}": "${path}"} in config.json`;
  return isRemote ? `set the jump host's talosctlPath to ${path} in config.json` : `pass --talosctl ${path}`;
}

/** The talosctl of the newer side works with both, and can validate the configuration for it. */
function describeReplacement(input: TalosctlInput, program: TalosctlProgram, { from, to }: VersionChange): string {
  const { releases, remoteHost } = input;
  const newer = compareVersions(from, to) > 0 ? from : to;
  const version = findLatestStablePatch(releases, newer) ?? newer;
  const place = remoteHost === undefined ? 'this computer' : `the jump host ${remoteHost}`;
  const setting = describeSetting(program, `${getDownloadFolder(version)}/talosctl`, remoteHost !== undefined);
  return `get talosctl ${version} on ${place}, then ${setting}. This fetches and verifies it there: ${formatDownloadCommand(version)}`;
}

function judgeProgram(program: TalosctlProgram, { from, to }: VersionChange) {
  const version = getLastValue(program.version);
  return version !== null && isFullVersion(version) ? judgeTalosctl(version, from, to) : null;
}

/**
 * Returns a blocker if a call of this change would fail, and a warning if that is unknown. Both say how to get another
 * talosctl. A talosctl whose version is unknown has a blocker of its own.
 */
export function findTalosctlProblem(input: TalosctlInput, change: VersionChange): Finding | null {
  const { programs } = input.survey.cluster;
  const { from, to, isRollback } = change;
  const describe = (program: TalosctlProgram) =>
    `talosctl ${getLastValue(program.version)} on ${input.remoteHost ?? 'this computer'}`;
  // The default talosctl makes every pull.
  const puller = chooseTalosctl(null, programs);
  if (!isRollback && judgeProgram(puller, change) === 'cannot pull') {
    const reason = `${describe(puller)} cannot pull an image on Talos ${getMinorVersion(from)}`;
    return makeFinding('blocked', reason, describeReplacement(input, puller, change));
  }
  const program = chooseTalosctl(from, programs);
  if ((judgeProgram(program, change) ?? 'works') === 'works') return null;
  const minors = [...new Set([from, to].map(getMinorVersion))].join(' to ');
  const reason = `${describe(program)} is untested with Talos ${minors}, though no call is known to fail`;
  return makeWarning('talosctl-skew', reason, describeReplacement(input, program, change));
}

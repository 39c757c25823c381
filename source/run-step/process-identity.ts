import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';

/** Identifies a process, even if another one gets its pid later. */
export interface ProcessIdentity {
  readonly pid: number;
  /** On Linux this is the boot ID and the clock ticks since boot. Elsewhere it is the start time from `ps`. */
  readonly startedAt: string;
  /** This looks like "laptop/1f0c2a7e", because machines that share a home folder may also share a name. */
  readonly host: string;
  /** Identifies the table of processes that has the pid. Unlike `host`, it survives a change of the host name. */
  readonly table?: string;
}

/** `elsewhere` means that the process is on another machine and cannot be checked. */
export type ProcessStatus = 'alive' | 'gone' | 'elsewhere';

const bootIdPath = '/proc/sys/kernel/random/boot_id';

/** A zombie has exited but has not been reaped by its parent, which in a container may never happen. */
const isZombie = (state: string): boolean => /^[ZXx]/.test(state);

/** Returns null if there is no /proc, and `gone` if there is no such process. */
function readStartTimeFromProc(pid: number): string | 'gone' | null {
  let boot: string;
  try {
    boot = readFileSync(bootIdPath, 'utf8').trim();
  } catch {
    return null;
  }
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The program name is in parentheses and may itself contain spaces and parentheses. The state follows it.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return isZombie(fields[0] ?? 'X') ? 'gone' : `${boot}:${fields[19]}`;
  } catch {
    return 'gone';
  }
}

export function parsePsStartTime(output: string): string | 'gone' {
  const [state, ...start] = output.trim().split(/\s+/);
  return !state || isZombie(state) || start.length === 0 ? 'gone' : start.join(' ');
}

/** The fallback for systems without /proc. */
export function readStartTimeFromPs(pid: number): string | 'gone' {
  try {
    // The user's language and time zone would change the output.
    const env = { LC_ALL: 'C', TZ: 'UTC' };
    return parsePsStartTime(
      execFileSync('/bin/ps', ['-o', 'stat=', '-o', 'lstart=', '-p', `${pid}`], {
        env,
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'ignore'],
      }),
    );
  } catch {
    return 'gone';
  }
}

const hashId = (id: string): string => createHash('sha256').update(id).digest('hex').slice(0, 8);

/** The machine ID would not do on Linux, because containers and cloned machines share it. */
function readProcessTableId(): string | null {
  try {
    if (process.platform !== 'darwin')
      return hashId(readFileSync(bootIdPath, 'utf8') + readlinkSync('/proc/self/ns/pid'));
    const hardware = execFileSync('/usr/sbin/ioreg', ['-rd1', '-c', 'IOPlatformExpertDevice'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: 5000,
    });
    const id = /"IOPlatformUUID" = "([^"]+)"/.exec(hardware)?.[1];
    return id === undefined ? null : hashId(id);
  } catch {
    return null;
  }
}

let processTableId: string | null | undefined;

function getProcessTableId(): string | null {
  if (processTableId === undefined) processTableId = readProcessTableId();
  return processTableId;
}

/** Returns the host name plus a hash of the machine ID, as many hosts are "localhost". The raw ID is never saved. */
function getHostId(): string {
  try {
    const id = readFileSync('/etc/machine-id', 'utf8').trim();
    return id === '' ? hostname() : `${hostname()}/${hashId(id)}`;
  } catch {
    return hostname();
  }
}

const readStartTime = (pid: number): string | 'gone' => readStartTimeFromProc(pid) ?? readStartTimeFromPs(pid);

/** Returns null if the process has exited or never existed. */
export function getProcessIdentity(pid: number): ProcessIdentity | null {
  const startedAt = readStartTime(pid);
  const table = getProcessTableId();
  return startedAt === 'gone' ? null : { pid, startedAt, host: getHostId(), ...(table !== null && { table }) };
}

export function getProcessStatus(identity: ProcessIdentity): ProcessStatus {
  if (identity.host !== getHostId() && identity.table !== getProcessTableId()) return 'elsewhere';
  return readStartTime(identity.pid) === identity.startedAt ? 'alive' : 'gone';
}

/** Validates a value read from a file. Returns null if it is not a process identity. */
export function parseProcessIdentity(value: unknown): ProcessIdentity | null {
  const { pid, startedAt, host, table } = (value ?? {}) as Partial<Record<keyof ProcessIdentity, unknown>>;
  if (!Number.isSafeInteger(pid) || (pid as number) <= 1) return null;
  if (typeof startedAt !== 'string' || typeof host !== 'string') return null;
  return { pid: pid as number, startedAt, host, ...(typeof table === 'string' && { table }) };
}

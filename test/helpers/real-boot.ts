import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

/** The whole kernel log of a real worker that booted well. */
export const recordedBoot: readonly string[] = gunzipSync(
  readFileSync(new URL('../fixtures/real-vm/worker-boot-dmesg.txt.gz', import.meta.url)),
)
  .toString()
  .trimEnd()
  .split('\n');

const timePattern = /(?<=: \[)20[^\]]+Z(?=\]:)/;
const start = Date.parse(timePattern.exec(recordedBoot[0] ?? '')?.[0] ?? '');
const bootsByTime = new Map<number, readonly string[]>();

/** Returns the recorded boot as if it had begun at this time. */
export function realBootAt(at: number): readonly string[] {
  const move = (time: string): string => new Date(Date.parse(time) - start + at).toISOString();
  const lines = bootsByTime.get(at) ?? recordedBoot.map((line) => line.replace(timePattern, move));
  bootsByTime.set(at, lines);
  return lines;
}

/** Puts the recorded boot before a test's lines, unless they have a boot of their own. It ends before `now`. */
export function withRealBoot(lines: readonly string[], bootedAt: number, now: number): readonly string[] {
  if (lines.some((line) => line.includes('Linux version'))) return lines;
  const first = Date.parse(timePattern.exec(lines[0] ?? '')?.[0] ?? '') || now;
  const boot = realBootAt(Math.min(bootedAt, first - 3 * 60_000));
  // The doctor parses the same array only once.
  return lines.length === 0 ? boot : [...boot, ...lines];
}

/** These lines describe only the recording's virtual machine: its memory map, firmware tables, devices and kernel options. */
const virtualMachinePattern =
  /\[(?:mem|io) +0x|QEMU|BOCHS|EDK II|^efi: |e820|^(?:pci|pci_bus|virtio\w+|scsi|sr) |^(?:scsi host|cdrom|CPU topo|smpboot|On node)|_pfn|nr_cpu_ids|CPUs=|^Unknown kernel command|^ *selinux=0|disabled on command|^(?:mitigations|Spec\w+|ITS|MDS)\b|CPU (?:family|model)|^x86\/CPU|MHz processor|Refined TSC|BogoMIPS|setting system clock|^DMI: Memory|^Built 1 zone|^ ?vda: |microarchitecture|secureboot/;
/** A configuration was applied while the machine booted, which the doctor would take for a change. */
const applyPattern = /apply config request|configuration persisted/;

/** Returns what source/simulator/logs/recorded-boot.json must hold: "MS LEVEL TEXT". Every warning of the kernel stays. */
export const listPracticeBootLines = (): readonly string[] =>
  recordedBoot.flatMap((line) => {
    const [, facility, level, time = '', text = ''] = /^(\w+): +(\w+): \[(.+?)\]: (.*)/.exec(line) ?? [];
    const isWarning = facility === 'kern' && level === 'warning';
    if (!facility || applyPattern.test(text) || (virtualMachinePattern.test(text) && !isWarning)) return [];
    const rest = facility === 'kern' ? `${level} ${text.trim()}` : text.replace('[talos]', 'talos');
    return `${Date.parse(time) - start} ${rest}`;
  });

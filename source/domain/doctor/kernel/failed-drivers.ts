import { getLastList } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { levelNames } from '../../logs/level.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { Findings } from '../finding.ts';
import { type KernelMessage, kernelEvidence, memoizeByLog, parseKernelMessages } from './kernel-log.ts';

/** This captures the driver and the address of a PCI device. */
const pciDevicePattern = /^([\w-]+):? (\w{4}:\w\w:\w\w\.\d): /;
/** `dev_err_probe` prints "error -ENODEV: " before the reason. */
const driverFailurePattern = /[Ff]atal error|probe (?:with driver \S+ )?failed|: error -E[A-Z]+: |declaring it wedged/;
/** These drivers fail on many healthy machines, which need none of them. */
const optionalDriverPattern =
  /^(?:snd_|iwl|mei|i801|piix4|ccp|shpchp|pcieport|intel|proc_thermal|lpc_|skx_|serial|nouveau)/;

const warning = levelNames.indexOf('warning');
const error = levelNames.indexOf('error');

const groupFailuresByDriver = memoizeByLog((messages: readonly KernelMessage[]) => {
  const failures = messages.filter(
    ({ text, level }) => level >= error && pciDevicePattern.test(text) && driverFailurePattern.test(text),
  );
  const byDriver = Map.groupBy(failures, ({ text }) => pciDevicePattern.exec(text)?.[1] ?? '');
  return [...byDriver].filter(([driver]) => !optionalDriverPattern.test(driver));
});

export const hasFailedDriver = (kernelLog: readonly string[]): boolean =>
  groupFailuresByDriver(parseKernelMessages(kernelLog)).length > 0;

/** A driver may succeed at a second try, or another may take the device. Talos names drivers only since 1.11. */
function isLeftWithoutDriver(failures: readonly KernelMessage[], { getReading }: DiagnosedNode): boolean {
  const cards = getLastList(getReading('cards'));
  const addresses = failures.map(({ text }) => pciDevicePattern.exec(text)?.[2]);
  return cards.some(({ driver }) => driver) && cards.some((card) => addresses.includes(card.address) && !card.driver);
}

const unconfirmedFields = { severity: 'notice', mutedAs: 'warning', topic: { kind: 'unconfirmed log' } } as const;

/** A device whose driver gave up stays unusable until the next boot, while everything else looks healthy. */
export const findFailedDrivers = (messages: readonly KernelMessage[], diagnosed: DiagnosedNode): Findings =>
  groupFailuresByDriver(messages).map(([driver, failures]) => {
    const own = messages.filter(({ text, level }) => level >= warning && text.startsWith(`${driver} `));
    const firmware = own.filter(({ text }) => text.includes('Direct firmware load for'));
    return {
      name: 'driver',
      key: `driver:${driver}`,
      isAlone: true,
      ...(!isLeftWithoutDriver(failures, diagnosed) && unconfirmedFields),
      text: withDetails(
        `the ${driver} driver could not start its device`,
        firmware.length > 0 ? 'firmware is missing' : null,
      ),
      next:
        firmware.length > 0
          ? 'Upgrade to an image with the system extension that has this firmware. If you do not need the device, mute this.'
          : 'Check the device and its BIOS settings. If you do not need the device, mute this.',
      ...kernelEvidence(own, diagnosed, [...firmware.slice(0, 1), ...failures]),
    };
  });

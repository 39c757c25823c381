import { describe, expect, it } from 'vitest';
import { imagesTab } from '../../../source/views/tabs/images-tab.ts';
import { getReadingRequestKey, readingRequest } from '../../../source/views/tabs/reading-requests.ts';
import { readRecordings, recordedVersions } from '../../helpers/recordings.ts';
import {
  partValue,
  type Readings,
  recordedReadings,
  reported,
  sheetOf,
  sheetText,
  tabInput,
} from '../../helpers/tabs.tsx';

/** Recorded without the namespace, which is then that of Kubernetes. */
function imagesOf(version: string): Readings {
  const found = readRecordings(version, 'healthy').find(({ argv }) => argv[0] === 'image');
  const value = partValue(readingRequest('images', 'cri'), found?.stdout ?? '');
  return { ...recordedReadings(version, 'images'), [getReadingRequestKey('images', 'cri')]: reported(value) };
}

describe.each(recordedVersions())('images with talosctl %s', (version) => {
  it('are shown as a table, with their containers', () => {
    expect(sheetText(sheetOf('images', imagesOf(version)))).toMatchSnapshot();
  });

  it('show their digests in the details', () => {
    const [row] = sheetOf('images', imagesOf(version)).sections[0]?.rows ?? [];
    expect(row?.details?.().find(({ label }) => label === 'digest')?.text).toMatch(/^sha256:[0-9a-f]{64}$/);
  });
});

it('requests the Talos containers along with the images of the system namespace', () => {
  const images = { namespace: 'system', sort: 'name' } as const;
  const { choices } = tabInput({}, { choices: { images } });
  expect(imagesTab.readings(choices, null)).toEqual([
    readingRequest('images', 'system'),
    readingRequest('talosContainers'),
  ]);
  expect(sheetOf('images', imagesOf('v1.13.3'), { choices: { images } }).summary).toBe('images of Talos, by name');
});

it('parses output with labels, and shortens a long schematic ID except in the details', () => {
  const hash = 'b8e8fbbe1b520989e6c52c8dc8303070cb42095997e76e812fa8892393e1d176';
  const line = (...cells: readonly string[]) => cells.map((cell) => cell.padEnd(130)).join('');
  const stdout = [
    line('NODE', 'IMAGE', 'DIGEST', 'SIZE', 'LABELS', 'CREATED'),
    line('x', `factory.talos.dev/installer/${hash}:v1.13.1`, `sha256:${hash}`, '1.2 GB', 'a=b\u0007', 'never'),
  ].join('\n');
  const value = partValue(readingRequest('images', 'cri'), `${stdout}\n`);
  expect(value).toMatchObject([{ bytes: 1.2e9, labels: 'a=b', createdAt: null }]);
  const [row] = sheetOf('images', { [getReadingRequestKey('images', 'cri')]: reported(value) }).sections[0]?.rows ?? [];
  expect(row?.cells[0]).toBe('factory.talos.dev/installer/b8e8fbbe…:v1.13.1');
  expect(row?.details?.()[0]?.text).toContain(hash);
});

import { getReadingCommand, type ReadingRequest } from '../../source/talosctl/readings/table.ts';
import { getReadingRequestKey } from '../../source/views/tabs/reading-requests.ts';
import { initialTabChoices, type TabChoices } from '../../source/views/tabs/tab.ts';
import { simulate, start } from './simulate.ts';
import { partValue, type Readings, reported, ryzen } from './tabs.tsx';

export const fileChoices = (files: Partial<TabChoices['files']>): Pick<TabChoices, 'files'> => ({
  files: { ...initialTabChoices.files, ...files },
});

/** The keys of what the files tab reads. */
export const printed = {
  list: (path: string) => getReadingRequestKey('list', path),
  usage: (path: string) => getReadingRequestKey('usage', path),
  mounts: getReadingRequestKey('mounts'),
};

/** What the practice cluster tells of a folder of ryzen: nothing of it is recorded. */
export async function fileReadings(
  path: string,
  parts: readonly ('list' | 'usage' | 'mounts')[] = ['list', 'usage', 'mounts'],
): Promise<Readings> {
  const readings = await Promise.all(
    parts.map(async (part) => {
      const wanted: ReadingRequest = { reading: part, args: part === 'mounts' ? [] : [path] };
      const { stdout, exitCode } = await simulate(`${getReadingCommand(wanted).join(' ')} -n ${ryzen}`);
      const isFile = part === 'usage' && exitCode === 0 && stdout.split('\n').length < 3;
      return isFile
        ? []
        : [[getReadingRequestKey(part, ...wanted.args), reported(partValue(wanted, stdout, start))] as const];
    }),
  );
  return Object.fromEntries(readings.flat());
}

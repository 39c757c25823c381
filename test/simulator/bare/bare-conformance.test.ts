import { describe, expect, it } from 'vitest';
import { recordedMachines } from '../../helpers/bare-machines.ts';
import { type Recording, readRecordings } from '../../helpers/recordings.ts';
import { documents, simulate } from '../../helpers/simulate.ts';

const simulated = ({ argv }: Recording, version: string) =>
  simulate(argv.join(' '), { scenario: recordedMachines(version), hasTalosconfig: false });

/** A build of talosctl, and what a disk is called by its maker. */
const masked = (text: string) =>
  text
    .replaceAll(/(\tSHA: +)\S+/g, '$1SHA')
    .replaceAll(/(\tGo version: +)\S+/g, '$1GO')
    .replaceAll(/(eui|naa)\.[0-9a-f]{16}/g, 'WWID')
    .replaceAll(/(SSD1 +)[0-9A-F]{10}/g, '$1SERIAL');

interface Document {
  readonly metadata: Readonly<Record<string, unknown>>;
  readonly spec: Readonly<Record<string, unknown>>;
}

/** The names of the fields, without those that only some devices have. */
function shapeOf({ metadata, spec }: Document): readonly string[] {
  const optional = ['driver', 'bootSpeedMhz', 'status', 'product', 'speedMbit', 'rotational'];
  return [...Object.keys(metadata), ...Object.keys(spec)].filter((name) => !optional.includes(name)).toSorted();
}

describe.each(['v1.13.3', 'v1.14.9', 'v1.15.0'])(
  'machines without a configuration, as talosctl %s sees them',
  (version) => {
    const recordings = readRecordings(version, 'maintenance');
    const ofJson = recordings.filter(({ argv, exitCode }) => argv.includes('json') && exitCode === 0);
    const others = recordings.filter((recording) => !ofJson.includes(recording));

    it.each(others.map((recording) => [recording.argv.join(' '), recording] as const))('%s', async (_, recording) => {
      const { exitCode, stdout, stderr } = await simulated(recording, version);
      expect({ exitCode, stdout: masked(stdout), stderr: masked(stderr) }).toEqual({
        exitCode: recording.exitCode,
        stdout: masked(recording.stdout),
        stderr: masked(recording.stderr),
      });
    });

    it.each(ofJson.map((recording) => [recording.argv.join(' '), recording] as const))(
      '%s: has the same fields as the recording',
      async (_, recording) => {
        const { exitCode, stdout, stderr } = await simulated(recording, version);
        expect([exitCode, stderr]).toEqual([0, recording.stderr]);
        const shapes = documents<Document>(stdout).map(shapeOf);
        const recorded = new Set(documents<Document>(recording.stdout).map((one) => shapeOf(one).join()));
        expect(shapes.length).toBeGreaterThan(0);
        expect(shapes.filter((shape) => recorded.has(shape.join())).length).toBeGreaterThan(0);
      },
    );
  },
);

import { describe, expect, it } from 'vitest';
import { parseContainerLogSources } from '../../../source/talosctl/parsers.ts';
import { isOfNewerLab, readRecordings, recordedVersions, withKubernetesFlag } from '../../helpers/recordings.ts';

const ryzen = '192.168.1.101';
const header = 'NODE            NAMESPACE   ID                IMAGE   PID    STATUS\n';
const read = (stdout: string) => parseContainerLogSources(stdout, [ryzen], () => true, 0);
const row = (id: string, status = 'CONTAINER_RUNNING') =>
  `192.168.1.101   k8s.io      ${id.padEnd(15)}   image   3085   ${status}\n`;

describe('containers -k', () => {
  it.each(recordedVersions())('is parsed as recorded with %s, without the pod sandboxes', (version) => {
    const recording = readRecordings(version, 'healthy').find(({ argv }) =>
      withKubernetesFlag(argv).join(' ').startsWith('containers -k'),
    );
    const containers = read(recording?.stdout ?? '').values.get(ryzen) ?? [];
    const first = isOfNewerLab(version) ? 'qf8gb:web:33fbd5024ea5' : '00000:web:202d70e72101';
    expect(containers).toHaveLength(isOfNewerLab(version) ? 7 : 6);
    expect(containers[0]).toEqual({
      id: `default/web-6d4cf56db6-${first}`,
      name: `default/web-6d4cf56db6-${first}`,
      isRunning: true,
    });
  });

  it('gives an empty list for a node without containers', () => {
    expect(read(header).values.get(ryzen)).toEqual([]);
  });

  it('marks exited containers as not running', () => {
    expect(read(header + row('└─ a/b:c:1', 'CONTAINER_EXITED')).values.get(ryzen)).toMatchObject([
      { isRunning: false },
    ]);
  });

  it.each(['└─ a/\u001b[31mb', '└─ -n=other', '└─ a\u202eb', '└─ zähler'])('skips the unsafe container id %j', (id) => {
    expect(read(header + row(id)).values.get(ryzen)).toEqual([]);
  });
});

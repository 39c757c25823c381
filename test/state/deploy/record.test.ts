import { createHash } from 'node:crypto';
import path from 'node:path';
import { expect, it } from 'vitest';
import { openDeployRecordFile } from '../../../source/state/deploy/record.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

/** As an earlier version has written it. */
const stored =
  '{"version":1,"folder":"/home/kim/talos","name":"homelab","talosconfig":"/home/kim/.talos/config","hasNewSecrets":true,"isPrepared":false,"isAddition":false,"machines":[{"address":"10.0.0.21","hostname":"ryzen","role":"controlplane","disk":"nvme0n1, 1.0 TB","diskMark":"9FC6E3BC1E","configuredAt":1797822426965,"isLeftOut":false}],"others":[],"bootstrap":null,"isFinished":false}   ';

it('resumes a deployment that an earlier version has stored', () => {
  const { put } = openSandbox();
  const name = createHash('sha256').update('/home/kim/talos').digest('hex').slice(0, 16);
  const state = path.dirname(path.dirname(put(`state/deployments/${name}.json`, stored)));
  const records = openDeployRecordFile(state, '/home/kim/talos');
  const record = records.unfinished();
  expect(record).toMatchObject({
    name: 'homelab',
    machines: [{ hostname: 'ryzen', configuredAt: 1797822426965 }],
  });
  if (record) records.save({ ...record, isFinished: true });
  expect(records.unfinished()).toBeNull();
});

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { simulateImageFactory } from '../../../source/simulator/upgrade/factory.ts';
import { withHashedSchematics } from '../../../source/simulator/upgrade/schematics.ts';
import { type Reply, serveReleases } from '../../helpers/release-server.ts';
import { drive } from '../../helpers/run-driver.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';

it('adds an extension in the TUI, even after an Image Factory response is lost', async () => {
  const files: Record<string, Reply> = {};
  const factory = await serveReleases(files);
  const { nodes } = withHashedSchematics(createHomelabScenario(Date.now()));
  const lab = await openRunPractice({
    scenario: { nodes },
    config: { upgrade: { imageFactory: factory.url } },
  });
  cpSync(join(lab.practice.directory, 'configuration'), join(lab.sandbox.workingDirectory, 'talos'), {
    recursive: true,
  });
  files['/version/v1.13.1/extensions/official'] = '[{"name":"siderolabs/iscsi-tools","description":"iSCSI"}]';
  files['/schematics'] = (response) =>
    response.req.on('data', (body) => {
      simulateImageFactory(lab.practice.directory, '/schematics', String(body));
      response.writeHead(502).end();
    });
  const { sees, key, begin, confirm } = drive(lab, lab.open([]));
  const agree = async (question: string) => {
    await sees(`Type y to ${question}:`);
    key('y');
    await sees(`${question}: y`);
    key('\r');
  };
  await sees(/ryzen .*● healthy .*v1\.13\.1/);
  key(' I');
  await sees(/1 marked node[\s\S]*amd-ucode/);
  key('aiscsi');
  await sees(/▸ iscsi-tools .* iSCSI/);
  key('\r');
  await sees('marked: add iscsi-tools');
  key('\r');
  await sees('Type y to send');
  expect(factory.asked).not.toContain('/schematics');
  await agree('send them and plan the run');
  await sees(/HTTP status 502[\s\S]*- siderolabs\/amd-ucode\s+- siderolabs\/iscsi-tools/);
  await agree('plan the run anyway');
  await begin();
  await confirm('ryzen');
  await sees('Complete');
  await sees(/c update your files +old versions in/);
  key('c');
  await sees(/\[x\] ryzen\.yaml:\d+ +schematic/);
  const { stdout } = await lab.run('extensions');
  expect(stdout).toMatch(/amd-ucode +✔ +– +–[\s\S]*iscsi-tools +✔ +– +–/);
  expect(lab.installs()).toEqual({ '192.168.1.101': 1 });
});

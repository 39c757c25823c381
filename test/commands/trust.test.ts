import { expect, it } from 'vitest';
import { describeFolderCommand } from '../../source/commands/trust/run.ts';

it.each([
  [['sops', '--decrypt', 'secrets.yaml'], 'once for each file', 'It decrypts these files.'],
  [['talhelper', 'genconfig', '-o', '{output}'], 'once for each change', 'It generates machine configurations.'],
  [['sops', 'exec-env', 'x.env', './render.sh {node}'], 'once for each node', 'It generates machine configurations.'],
  [['./render.sh', '{node}'], 'once for each node', 'It generates machine configurations.'],
])('describes %j as running %s', (command, when, does) => {
  expect(describeFolderCommand(command)).toEqual({ when, does });
});

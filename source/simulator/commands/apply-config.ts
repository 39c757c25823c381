import { failCall, type TalosctlCall } from '../call.ts';
import { isTalosctlAtLeast } from '../cluster/scenario.ts';

/** Simulates `apply-config -f FILE`. With `--insecure`, it configures a machine in maintenance mode. */
export async function simulateApplyConfig(call: TalosctlCall): Promise<number> {
  const { line, files } = call;
  const { file } = line.apply;
  const problem = findModeError(call);
  if (problem !== null) return failCall(call, problem);
  if (file === null) return failCall(call, 'no filename supplied for configuration');
  const text = files.read(file);
  if (text === null) {
    const reason = `open ${file}: no such file or directory`;
    return failCall(call, `failed to read configuration from ${JSON.stringify(file)}: ${reason}`);
  }
  if (text === '') return failCall(call, 'no configuration data read');
  // Both modules are imported lazily, because they need the YAML library, which is slow to load.
  if (line.power.insecure) {
    const { applyFirstConfiguration } = await import('../apply/first-configuration.ts');
    return applyFirstConfiguration(call, text);
  }
  const { applyToNodes } = await import('../apply/node-configuration.ts');
  return applyToNodes(call, text);
}

/** talosctl 1.14 no longer accepts the mode `reboot`. */
function findModeError({ line, world }: TalosctlCall): string | null {
  const { mode } = line.apply;
  const isNew = isTalosctlAtLeast(14, world.scenario);
  const modes = ['auto', 'no-reboot', ...(isNew ? [] : ['reboot']), 'staged', 'try'];
  if (modes.includes(mode)) return null;
  const reason = `possible options are: ${modes.join(', ')}`;
  return `invalid argument ${JSON.stringify(mode)} for "-m, --mode" flag: ${reason}`;
}

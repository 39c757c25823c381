import { type Call, fail } from '../call.ts';
import { isTalosctlFrom } from '../scenario.ts';

/** Simulates `apply-config -f FILE`. With `--insecure`, it configures a machine in maintenance mode. */
export async function applyConfig(call: Call): Promise<number> {
  const { line, files } = call;
  const { file } = line.apply;
  const problem = modeProblem(call);
  if (problem !== null) return fail(call, problem);
  if (file === null) return fail(call, 'no filename supplied for configuration');
  const text = files.read(file);
  if (text === null) {
    const reason = `open ${file}: no such file or directory`;
    return fail(call, `failed to read configuration from ${JSON.stringify(file)}: ${reason}`);
  }
  if (text === '') return fail(call, 'no configuration data read');
  // Both modules are imported lazily, because they need the YAML library, which is slow to load.
  if (line.power.insecure) {
    const { applyTo } = await import('../apply/first-configuration.ts');
    return applyTo(call, text);
  }
  const { applyToNodes } = await import('../apply/node-configuration.ts');
  return applyToNodes(call, text);
}

/** talosctl 1.14 no longer accepts the mode `reboot`. */
function modeProblem({ line, world }: Call): string | null {
  const { mode } = line.apply;
  const isNew = isTalosctlFrom(14, world.scenario);
  const modes = ['auto', 'no-reboot', ...(isNew ? [] : ['reboot']), 'staged', 'try'];
  if (modes.includes(mode)) return null;
  const reason = `possible options are: ${modes.join(', ')}`;
  return `invalid argument ${JSON.stringify(mode)} for "-m, --mode" flag: ${reason}`;
}

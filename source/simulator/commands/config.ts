import { findContext, parseTalosconfig, stringifyTalosconfig, type Talosconfig } from '../bare/talosconfig.ts';
import {
  connectToSingleNode,
  createRpcError,
  failCall,
  getCertificateExpiry,
  getClientRole,
  notAuthorizedError,
  type TalosctlCall,
} from '../call.ts';
import { getFakeTalosCa } from '../machine/machine-configuration.ts';
import { formatGoTable, humanizeRelativeTime } from '../output/go-format.ts';

/** With bare machines, the talosconfig is a real file that these subcommands create and change. */
async function runFileSubcommand(call: TalosctlCall): Promise<number | null> {
  const { line, files } = call;
  const [, subcommand = '', ...values] = line.args;
  const run = Object.hasOwn(subcommandHandlers, subcommand) ? subcommandHandlers[subcommand] : undefined;
  if (!run) return null;
  const current = await parseTalosconfig(files.read(call.talosconfig) ?? '');
  const result = await run(current, values, call);
  if (typeof result === 'string') return failCall(call, result);
  if (result !== null) files.write(call.talosconfig, await stringifyTalosconfig(result));
  return 0;
}

/** Returns the updated talosconfig, null if it is unchanged, or an error message. */
type SubcommandHandler = (
  current: Talosconfig,
  values: readonly string[],
  call: TalosctlCall,
) => Talosconfig | null | string | Promise<Talosconfig | string>;

const subcommandHandlers: Readonly<Record<string, SubcommandHandler>> = {
  merge: mergeTalosconfig,
  contexts: printFileContexts,
  endpoint: (current, values) => updateCurrentContext(current, { endpoints: values }),
  endpoints: (current, values) => updateCurrentContext(current, { endpoints: values }),
  node: (current, values) => updateCurrentContext(current, { nodes: values }),
  nodes: (current, values) => updateCurrentContext(current, { nodes: values }),
  context: (current, [name = '']) => switchContext(current, name),
};

function updateCurrentContext(current: Talosconfig, fields: Readonly<Record<string, unknown>>): Talosconfig | string {
  const { context, contexts } = current;
  if (context === '') return 'no context is set';
  return { ...current, contexts: { ...contexts, [context]: { ...contexts[context], ...fields } } };
}

function switchContext(current: Talosconfig, name: string): Talosconfig | string {
  return Object.hasOwn(current.contexts, name)
    ? { ...current, context: name }
    : `context ${JSON.stringify(name)} is not defined`;
}

/** A context whose name is already taken gets a numeric suffix. */
async function mergeTalosconfig(
  current: Talosconfig,
  [file = '']: readonly string[],
  { files, stderr }: TalosctlCall,
): Promise<Talosconfig | string> {
  const text = files.read(file);
  if (text === null) return `error reading config: open ${file}: no such file or directory`;
  const other = await parseTalosconfig(text);
  const contexts = { ...current.contexts };
  let { context } = current;
  for (const [name, fields] of Object.entries(other.contexts)) {
    let freeName = name;
    for (let count = 1; Object.hasOwn(contexts, freeName); count += 1) freeName = `${name}-${count}`;
    if (freeName !== name)
      stderr(`renamed talosconfig context ${JSON.stringify(name)} -> ${JSON.stringify(freeName)}\n`);
    contexts[freeName] = fields;
    if (name === other.context) context = freeName;
  }
  return { context, contexts };
}

function printFileContexts(current: Talosconfig, _: readonly string[], { stdout }: TalosctlCall): null {
  const rows = Object.keys(current.contexts)
    .toSorted()
    .map((name) => {
      const { endpoints = [], nodes = [] } = findContext(current, name) ?? {};
      const first = nodes.slice(0, 3).join(',');
      return [name === current.context ? '*' : '', name, endpoints.join(','), nodes.length > 3 ? `${first}...` : first];
    });
  stdout(formatGoTable([['CURRENT', 'NAME', 'ENDPOINTS', 'NODES'], ...rows]));
  return null;
}

/** Simulates `config`. `config info` and `config contexts` read the talosconfig without connecting. */
export async function simulateConfig(call: TalosctlCall): Promise<number> {
  if (call.world.scenario.bare) {
    const exitCode = await runFileSubcommand(call);
    if (exitCode !== null) return exitCode;
  }
  if (call.line.args[1] === 'new') return simulateConfigNew(call);
  const subcommand = call.line.args.slice(1).join(' ');
  if (subcommand === 'contexts') return printScenarioContexts(call);
  if (subcommand === 'info') return printConfigInfo(call);
  return failCall(call, `unknown command ${JSON.stringify(subcommand)} for "talosctl config"`);
}

/** A control plane issues a new talosconfig. The checks follow talosctl's order (cmd/talosctl/cmd/talos/config.go). */
async function simulateConfigNew(call: TalosctlCall): Promise<number> {
  const { world, line, files } = call;
  const [, , path = 'talosconfig'] = line.args;
  const node = await connectToSingleNode(call, 'config new');
  if (!node) return 1;
  if (files.has(path)) return failCall(call, `talosconfig file already exists: ${JSON.stringify(path)}`);
  if ('problem' in node) return failCall(call, node.problem);
  if (getClientRole(world) !== 'os:admin') return failCall(call, notAuthorizedError.problem);
  if (node.node.role !== 'controlplane') {
    const description = "client configuration (talosconfig) can't be generated on worker nodes";
    return failCall(call, createRpcError('FailedPrecondition', description).problem);
  }
  const { clusterName, endpoints } = world.scenario;
  // No real key is needed, because no connection is ever made.
  const placeholder = Buffer.from(`made for practice at ${world.now}\n`).toString('base64');
  const context = { endpoints, ca: getFakeTalosCa(world.scenario), crt: placeholder, key: placeholder };
  files.write(path, await stringifyTalosconfig({ context: clusterName, contexts: { [clusterName]: context } }));
  call.record({ at: world.now, clear: 'certificate-ends-soon', node: null });
  return 0;
}

function printScenarioContexts(call: TalosctlCall): number {
  const { clusterName, endpoints, nodes } = call.world.scenario;
  const header = ['CURRENT', 'NAME', 'ENDPOINTS', 'NODES'];
  const row = ['*', clusterName, endpoints.join(','), nodes.map((node) => node.address).join(',')];
  call.stdout(formatGoTable(call.hasTalosconfig ? [header, row] : [header]));
  return 0;
}

function printConfigInfo(call: TalosctlCall): number {
  const { world, line } = call;
  if (!call.hasTalosconfig) return failCall(call, 'no context is set');
  const context = world.scenario.context ?? world.scenario.clusterName;
  if (line.context !== null && line.context !== context) {
    return failCall(call, `context "${line.context}" is not defined`);
  }
  const expiry = getCertificateExpiry(world);
  const facts = {
    context,
    nodes: world.scenario.bare ? line.nodes : world.scenario.nodes.map((node) => node.address),
    endpoints: world.scenario.endpoints,
    roles: [getClientRole(world)],
    certTTL: humanizeRelativeTime(expiry, world.now),
    certNotAfter: new Date(expiry).toISOString().slice(0, 10),
  };
  if (line.output === 'json') call.stdout(`${JSON.stringify(facts, null, 2)}\n`);
  else {
    call.stdout(`Current context:     ${facts.context}\n`);
    call.stdout(`Nodes:               ${facts.nodes.join(', ')}\n`);
    call.stdout(`Endpoints:           ${facts.endpoints.join(', ')}\n`);
    call.stdout(`Roles:               ${facts.roles.join(', ')}\n`);
    call.stdout(`Certificate expires: ${facts.certTTL} (${facts.certNotAfter})\n`);
  }
  return 0;
}

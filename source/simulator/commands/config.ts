import { findTalosconfigContext, parseTalosconfig, type Talosconfig, talosconfigText } from '../bare/talosconfig.ts';
import { type Call, certificateExpiry, fail, getClientRole, notAuthorized, reachOne, rpcError } from '../call.ts';
import { relativeTime, table } from '../go-format.ts';
import { talosAuthority } from '../machine-configuration.ts';

/** With bare machines, the talosconfig is a real file that these subcommands create and change. */
async function configFiles(call: Call): Promise<number | null> {
  const { line, files } = call;
  const [, subcommand = '', ...values] = line.words;
  const run = Object.hasOwn(subcommands, subcommand) ? subcommands[subcommand] : undefined;
  if (!run) return null;
  const own = await parseTalosconfig(files.read(call.talosconfig) ?? '');
  const result = await run(own, values, call);
  if (typeof result === 'string') return fail(call, result);
  if (result !== null) files.write(call.talosconfig, await talosconfigText(result));
  return 0;
}

/** Returns the updated talosconfig, null if it is unchanged, or an error message. */
type Subcommand = (
  own: Talosconfig,
  values: readonly string[],
  call: Call,
) => Talosconfig | null | string | Promise<Talosconfig | string>;

const subcommands: Readonly<Record<string, Subcommand>> = {
  merge,
  contexts,
  endpoint: (own, values) => changed(own, { endpoints: values }),
  endpoints: (own, values) => changed(own, { endpoints: values }),
  node: (own, values) => changed(own, { nodes: values }),
  nodes: (own, values) => changed(own, { nodes: values }),
  context: (own, [name = '']) => withContext(own, name),
};

function changed(own: Talosconfig, fields: Readonly<Record<string, unknown>>): Talosconfig | string {
  const { context, contexts } = own;
  if (context === '') return 'no context is set';
  return { ...own, contexts: { ...contexts, [context]: { ...contexts[context], ...fields } } };
}

function withContext(own: Talosconfig, name: string): Talosconfig | string {
  return Object.hasOwn(own.contexts, name)
    ? { ...own, context: name }
    : `context ${JSON.stringify(name)} is not defined`;
}

/** A context whose name is already taken gets a numeric suffix. */
async function merge(
  own: Talosconfig,
  [file = '']: readonly string[],
  { files, stderr }: Call,
): Promise<Talosconfig | string> {
  const text = files.read(file);
  if (text === null) return `error reading config: open ${file}: no such file or directory`;
  const other = await parseTalosconfig(text);
  const contexts = { ...own.contexts };
  let { context } = own;
  for (const [name, fields] of Object.entries(other.contexts)) {
    let free = name;
    for (let count = 1; Object.hasOwn(contexts, free); count += 1) free = `${name}-${count}`;
    if (free !== name) stderr(`renamed talosconfig context ${JSON.stringify(name)} -> ${JSON.stringify(free)}\n`);
    contexts[free] = fields;
    if (name === other.context) context = free;
  }
  return { context, contexts };
}

function contexts(own: Talosconfig, _: readonly string[], { stdout }: Call): null {
  const rows = Object.keys(own.contexts)
    .toSorted()
    .map((name) => {
      const { endpoints = [], nodes = [] } = findTalosconfigContext(own, name) ?? {};
      const first = nodes.slice(0, 3).join(',');
      return [name === own.context ? '*' : '', name, endpoints.join(','), nodes.length > 3 ? `${first}...` : first];
    });
  stdout(table([['CURRENT', 'NAME', 'ENDPOINTS', 'NODES'], ...rows]));
  return null;
}

/** Simulates `config`. `config info` and `config contexts` read the talosconfig without connecting. */
export async function config(call: Call): Promise<number> {
  if (call.world.scenario.bare) {
    const exitCode = await configFiles(call);
    if (exitCode !== null) return exitCode;
  }
  if (call.line.words[1] === 'new') return newTalosconfig(call);
  const subcommand = call.line.words.slice(1).join(' ');
  if (subcommand === 'contexts') return contextsOfPractice(call);
  if (subcommand === 'info') return info(call);
  return fail(call, `unknown command ${JSON.stringify(subcommand)} for "talosctl config"`);
}

/** A control plane issues a new talosconfig. The checks follow talosctl's order (cmd/talosctl/cmd/talos/config.go). */
async function newTalosconfig(call: Call): Promise<number> {
  const { world, line, files } = call;
  const [, , path = 'talosconfig'] = line.words;
  const node = await reachOne(call, 'config new');
  if ('problem' in node) return fail(call, node.problem);
  if (files.has(path)) return fail(call, `talosconfig file already exists: ${JSON.stringify(path)}`);
  if ('error' in node) return fail(call, node.error);
  if (getClientRole(world) !== 'os:admin') return fail(call, notAuthorized.error);
  if (node.node.role !== 'controlplane') {
    const description = "client configuration (talosconfig) can't be generated on worker nodes";
    return fail(call, rpcError('FailedPrecondition', description).error);
  }
  const { clusterName, endpoints } = world.scenario;
  // No real key is needed, because no connection is ever made.
  const made = Buffer.from(`made for practice at ${world.now}\n`).toString('base64');
  const context = { endpoints, ca: talosAuthority(world.scenario), crt: made, key: made };
  files.write(path, await talosconfigText({ context: clusterName, contexts: { [clusterName]: context } }));
  call.record({ at: world.now, clear: 'certificate-ends-soon', node: null });
  return 0;
}

function contextsOfPractice(call: Call): number {
  const { clusterName, endpoints, nodes } = call.world.scenario;
  const header = ['CURRENT', 'NAME', 'ENDPOINTS', 'NODES'];
  const row = ['*', clusterName, endpoints.join(','), nodes.map((node) => node.address).join(',')];
  call.stdout(table(call.hasTalosconfig ? [header, row] : [header]));
  return 0;
}

function info(call: Call): number {
  const { world, line } = call;
  if (!call.hasTalosconfig) return fail(call, 'no context is set');
  const context = world.scenario.context ?? world.scenario.clusterName;
  if (line.context !== null && line.context !== context) {
    return fail(call, `context "${line.context}" is not defined`);
  }
  const expiry = certificateExpiry(world);
  const facts = {
    context,
    nodes: world.scenario.bare ? line.nodes : world.scenario.nodes.map((node) => node.address),
    endpoints: world.scenario.endpoints,
    roles: [getClientRole(world)],
    certTTL: relativeTime(expiry, world.now),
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

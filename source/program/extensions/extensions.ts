import { findSimilarName } from '../../config/names.ts';
import { isSupportedKernelArg } from '../../domain/extensions/edit-schematic.ts';
import { normalizeExtension, type SchematicEdit } from '../../domain/talos/schematic-change.ts';
import { createExtensionsDraftStore, emptyExtensionsDraft } from '../../state/extensions/draft.ts';
import {
  fetchOfficialExtensions,
  findNewestTalosVersion,
  isExtensionName,
  proposeSchematics,
  registerProposal,
} from '../../state/extensions/factory.ts';
import type { Downloader, ImageFactoryClient } from '../../state/releases/read-lists.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ExtensionsSource } from '../../ui/core/data-sources.ts';
import type { ClusterSetup } from '../cluster-setup.ts';

const factoryTimeoutMs = 15_000;

const downloadFromFactory: Downloader = async (...request) =>
  (await import('../releases/download.ts')).createDownloader(process.env, factoryTimeoutMs)(...request);

/** Returns the configured Image Factory. A practice cluster has its own, which makes no network requests. */
export const getImageFactory = ({
  settings,
  practiceFactory,
}: Pick<ClusterSetup, 'settings' | 'practiceFactory'>): ImageFactoryClient => ({
  url: settings.upgrade.imageFactory,
  download: practiceFactory ?? downloadFromFactory,
});

/**
 * Returns the edit for a name that the user typed, or an error message.
 * @param known - the extensions to choose from; if null, the factory's list is unknown and any valid name is accepted
 */
export function resolveSchematicEditInput(
  typed: SchematicEdit,
  known: readonly string[] | null,
): SchematicEdit | string {
  const quoted = JSON.stringify(sanitizeLine(typed.name));
  if (typed.kind === 'argument') {
    return !typed.isAdded || isSupportedKernelArg(typed.name)
      ? typed
      : 'give one kernel argument as NAME or NAME=VALUE, without spaces or quotes';
  }
  const full = typed.name.includes('/') ? typed.name : `siderolabs/${typed.name}`;
  if (known === null)
    return isExtensionName(full) ? { ...typed, name: full } : `${quoted} is not the name of an extension`;
  const short = normalizeExtension(full);
  const name =
    known.find((candidate) => candidate === full) ?? known.find((candidate) => normalizeExtension(candidate) === short);
  if (name !== undefined) return { ...typed, name };
  const names = known.map(normalizeExtension);
  const suggestion = findSimilarName(short, names) ?? names.find((candidate) => candidate.includes(short));
  return `unknown extension ${quoted}${suggestion ? `; did you mean ${suggestion}?` : ''}`;
}

export function openExtensionsSource(factory: ImageFactoryClient): ExtensionsSource {
  const store = createExtensionsDraftStore();
  let latest = 0;

  /** Returns null if the request failed, or if the user has since left or requested something else. */
  async function trackRequest<T extends object>(request: Promise<T | { readonly problem: string }>): Promise<T | null> {
    const requestId = ++latest;
    store.setState({ isAsking: true, problem: null });
    const result = await request;
    if (requestId !== latest) return null;
    store.setState({ isAsking: false, problem: 'problem' in result ? result.problem : null });
    return 'problem' in result ? null : result;
  }

  return {
    getState: store.getState,
    subscribe: store.subscribe,
    async list(nodes) {
      const official = await trackRequest(fetchOfficialExtensions(factory, findNewestTalosVersion(nodes)));
      if (official) store.setState({ official });
    },
    typed: (edit) => resolveSchematicEditInput(edit, store.getState().official?.map(({ name }) => name) ?? null),
    mark: (edits) => store.setState({ edits, problem: null }),
    async propose(nodes) {
      const proposal = await trackRequest(proposeSchematics(factory, nodes, store.getState().edits));
      store.setState({ proposal });
      return proposal;
    },
    send: (proposal) => trackRequest(registerProposal(factory, proposal)),
    close() {
      latest++;
      store.setState(emptyExtensionsDraft);
    },
  };
}

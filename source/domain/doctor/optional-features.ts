import type { ReadingName } from '../base/freshness.ts';
import { getLastList, getLastValue, getLoadError, type Loaded } from '../base/loaded.ts';
import { declareNodeCheck, type NodeCheckDeclaration, type NodeCheckSpec, type ReadingLookup } from './declaration.ts';

interface FeatureCheckSpec<K extends ReadingName> extends NodeCheckSpec<K> {
  /** The kinds of the machine config's documents that turn the feature on. */
  readonly documents: readonly string[];
  /** Whether other readings show that the node uses the feature without such a document. */
  readonly isInUse?: (getReading: ReadingLookup) => boolean;
}

const isEmpty = (loaded: Loaded<unknown>): boolean => {
  const value = getLastValue(loaded);
  return Array.isArray(value) && value.length === 0;
};

/** The role may forbid the machine config, and then only the feature's own resource can tell. */
function isConfigUnknown(getReading: ReadingLookup): boolean {
  const loaded = getReading('documentKinds');
  return loaded.status === 'failed' && loaded.error.kind !== 'unimplemented';
}

/** Declares a check of something that most nodes do not use. On those, it makes no call and is not listed. */
export function declareFeatureCheck<K extends ReadingName>(spec: FeatureCheckSpec<K>): NodeCheckDeclaration {
  const { reading, documents, isInUse = () => false, alsoReads = [] } = spec;
  const isConfigured = (getReading: ReadingLookup): boolean =>
    getLastList(getReading('documentKinds')).some((kind) => documents.includes(kind)) || isInUse(getReading);
  return declareNodeCheck({
    ...spec,
    isUndated: true,
    when: 'second pass',
    from: (_, { getReading }) => isConfigured(getReading) || isConfigUnknown(getReading),
    changesWith: (getReading) => (isConfigUnknown(getReading) && isEmpty(getReading(reading)) ? 'nothing' : 'anything'),
    alsoReads: [{ reading: 'documentKinds', changesWith: () => 'configuration' }, ...alsoReads],
    appliesTo({ getReading }) {
      const loaded = getReading(reading);
      if (getLoadError(loaded)?.kind === 'unimplemented' || isEmpty(loaded)) return false;
      return loaded.status !== 'loading' || isConfigured(getReading);
    },
  });
}

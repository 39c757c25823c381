import pLimit from 'p-limit';
import type { ReadResult } from '../../domain/base/freshness.ts';
import { withResult } from '../../domain/base/freshness.ts';
import { loadingState } from '../../domain/base/loaded.ts';
import type { ActiveAndDiskConfigs } from '../../domain/drift/node-drift.ts';
import type { Validation } from '../../domain/preflight/survey.ts';
import { findValidationRequest, type TalosSwitch, type ValidationRequest } from '../../domain/preflight/validation.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { splitIntoChunks } from '../batches.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import type { SurveyStore } from './survey-store.ts';
import { getValidationCacheKey } from './validation-key.ts';

export interface TargetValidatorOptions {
  readonly cluster: ClusterStore;
  readonly surveyStore: SurveyStore;
  readonly client: Pick<TalosClient, 'readConfigurations'>;
  readonly channel: Pick<FailoverChannel, 'readFromNodes'>;
  /** Runs talosctl on this computer. Its reasons must hold no secret. */
  readonly validate: (
    text: string,
    request: ValidationRequest,
  ) => Promise<readonly { readonly reason: string }[] | { readonly problem: string }>;
  /** Set if the survey's programs run on a jump host, which must get no configuration. */
  readonly localProgram?: { readonly path: string; readonly readVersion: () => Promise<ReadResult<string>> };
  readonly signal: AbortSignal;
}

/** Resolves once the survey has a verdict for each change that a talosctl at hand can judge. It never rejects. */
export type TargetValidator = (changes: readonly TalosSwitch[]) => Promise<void>;

const nodesPerCall = 10;
const maxConcurrentReads = 2;
const maxConcurrentValidations = 4;
/** A plan asks whenever it is drawn. */
const retryDelayMs = 15_000;

/** The survey keeps no configuration's text, so it is read once more, and dropped after its validation. */
export function createTargetValidator(options: TargetValidatorOptions): TargetValidator {
  const { cluster, surveyStore, client, channel, localProgram, signal } = options;
  const limitReads = pLimit(maxConcurrentReads);
  const limitValidations = pLimit(maxConcurrentValidations);
  const attempts = new Map<string, { readonly done: Promise<void>; readonly retryAt?: number }>();
  const verdictsByText = new Map<string, Promise<Validation>>();
  const localPrograms = localProgram && [{ path: localProgram.path, minor: null, version: loadingState }];
  updateStore(surveyStore, (survey) => ({ ...survey, validations: {}, ...(localPrograms && { localPrograms }) }));

  async function readLocalVersion(): Promise<void> {
    if (!localProgram) return;
    const version = withResult(loadingState, await localProgram.readVersion(), Date.now(), Object.is);
    updateStore(surveyStore, (survey) => ({
      ...survey,
      localPrograms: [{ path: localProgram.path, minor: null, version }],
    }));
  }

  async function runTalosctl(text: string, request: ValidationRequest): Promise<Validation> {
    const errors = await options.validate(text, request).catch(() => ({ problem: 'no private file could be written' }));
    if ('problem' in errors) return { kind: 'failed', problem: errors.problem };
    return errors.length === 0
      ? { kind: 'accepted' }
      : { kind: 'refused', reasons: errors.map(({ reason }) => reason) };
  }

  async function judgeText(text: string, request: ValidationRequest): Promise<Validation> {
    const node = cluster.getState().nodes.byId[request.address];
    if (!node) return { kind: 'failed', problem: 'it is no longer a node of this cluster' };
    const key = [request.program.version, request.platform, getValidationCacheKey(text, node)].join(' ');
    const verdict = await verdictsByText.getOrInsertComputed(key, () => limitValidations(runTalosctl, text, request));
    if (verdict.kind === 'failed') verdictsByText.delete(key);
    return verdict;
  }

  /** An installer gets the active configuration, and the boot after it the saved one. */
  async function judgeNode({ active, disk }: ActiveAndDiskConfigs, request: ValidationRequest): Promise<Validation> {
    if (!active?.text) return { kind: 'failed', problem: 'the node printed no configuration' };
    const verdict = await judgeText(active.text, request);
    if (verdict.kind !== 'accepted' || !disk?.text) return verdict;
    const saved = await judgeText(disk.text, request);
    return saved.kind === 'refused' ? { ...saved, isStaged: true } : saved;
  }

  async function judgeBatch(requests: readonly ValidationRequest[]): Promise<void> {
    const addresses = requests.map(({ address }) => address);
    const { values, errors } = await channel.readFromNodes(
      addresses,
      (nodes, via) => client.readConfigurations(nodes, via),
      { signal },
    );
    const verdicts = await Promise.all(
      requests.map(async (request): Promise<readonly [string, Validation]> => {
        const configurations = values.get(request.address);
        const problem = errors.get(request.address)?.message ?? 'no response';
        return [request.key, configurations ? await judgeNode(configurations, request) : { kind: 'failed', problem }];
      }),
    );
    for (const [key, { kind }] of verdicts)
      if (kind === 'failed') attempts.set(key, { done: Promise.resolve(), retryAt: Date.now() + retryDelayMs });
    updateStore(surveyStore, (survey) => ({
      ...survey,
      validations: { ...survey.validations, ...Object.fromEntries(verdicts) },
    }));
  }

  function isDue({ key }: ValidationRequest): boolean {
    const attempt = attempts.get(key);
    return !attempt || Date.now() >= (attempt.retryAt ?? Number.POSITIVE_INFINITY);
  }

  let localVersionRead: Promise<void> | undefined;
  return async (changes) => {
    if (changes.length === 0) return;
    localVersionRead ??= readLocalVersion();
    await localVersionRead;
    const input = { survey: surveyStore.getState(), nodes: selectNodes(cluster.getState().nodes) };
    const all = changes.flatMap((change) => findValidationRequest(input, change) ?? []);
    const requests = [...new Map(all.map((request) => [request.key, request])).values()];
    for (const batch of splitIntoChunks(requests.filter(isDue), nodesPerCall)) {
      const done = limitReads(judgeBatch, batch);
      for (const { key } of batch) attempts.set(key, { done });
    }
    await Promise.all(requests.map(({ key }) => attempts.get(key)?.done));
  };
}

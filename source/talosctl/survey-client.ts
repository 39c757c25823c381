import { AppError } from '../text/errors.ts';
import { splitResponseByNode } from './attribute-response.ts';
import { createTextParser, type OutputParser } from './parsers.ts';
import { privateFileChildPath } from './private-file.ts';
import type { ClientOptions, Reading, RequestOptions } from './reading.ts';
import type { CallResult, RunnerCall } from './runner.ts';

/**
 * Before 1.13, talosctl treats `-` as a file name in the working directory rather than as stdout, so it is given an
 * unlinked file instead.
 */
export type KubeconfigOutput = 'standard output' | 'file';

/** `--force` overwrites nothing here. Without it, a file named `-` left by an older talosctl blocks the call. */
const kubeconfigCommands: Readonly<Record<KubeconfigOutput, Pick<RunnerCall, 'command' | 'file'>>> = {
  'standard output': { command: ['kubeconfig', '--merge=false', '--force', '-'] },
  file: { command: ['kubeconfig', '--merge=false', '--force', privateFileChildPath], file: true },
};

const rawTextParser = createTextParser((text) => text);

/** Rejects any name that talosctl could take for a flag or for two arguments. */
export function isSafeImageName(text: string): boolean {
  return /^[a-zA-Z0-9[][\w.:/@[\]-]*$/.test(text);
}

export const defaultApiServerPort = 6443;

export interface SurveyClient {
  /** Reads the admin kubeconfig. It contains secrets, so never show, log or save it. */
  readKubeconfig(node: string, output: KubeconfigOutput, via: RequestOptions): Promise<Reading<string>>;
  /**
   * Pulls an image on one node. This is the only method here that changes a node.
   * @param namespace - `system` for the images of Talos and the kubelet, `cri` for those of pods
   */
  pullImage(node: string, image: string, via: RequestOptions, namespace?: 'system' | 'cri'): Promise<Reading<true>>;
}

export function createSurveyClient({ runner, refusal }: ClientOptions): SurveyClient {
  async function readKubeconfig(node: string, output: KubeconfigOutput, via: RequestOptions): Promise<Reading<string>> {
    const response = await runner.run({ ...kubeconfigCommands[output], nodes: [node], ...via }).catch(refusal);
    const text = output === 'file' ? (response.file ?? '') : response.stdout;
    const reader = { fanOut: 'proxied', parse: rawTextParser } as const;
    return splitResponseByNode({ ...response, stdout: text }, [node], via.endpoint, reader, Date.now()).reading;
  }

  async function pullImage(
    node: string,
    image: string,
    via: RequestOptions,
    namespace: 'system' | 'cri' = 'system',
  ): Promise<Reading<true>> {
    const response = await pull(node, image, via, namespace).catch(refusal);
    const isDone = response.exitCode === 0;
    // The output is ignored because it varies between versions and is empty without a terminal.
    const parse: OutputParser<true> = (_, __, answered) => ({
      values: isDone && answered(node) ? new Map([[node, true]]) : new Map(),
      unreadable: new Map(),
      unnamed: false,
      garbage: false,
    });
    return splitResponseByNode(response, [node], via.endpoint, { fanOut: 'proxied', parse }, Date.now()).reading;
  }

  async function pull(node: string, image: string, via: RequestOptions, namespace: string): Promise<CallResult> {
    if (!isSafeImageName(image)) throw new AppError('configuration', 'refused: not a valid image name');
    return runner.run({ command: ['image', 'pull', '--namespace', namespace, image], nodes: [node], ...via });
  }

  return { readKubeconfig, pullImage };
}

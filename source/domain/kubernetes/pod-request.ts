/** Describes a GET that the API server forwards to a pod. */
export interface PodRequest {
  readonly namespace: string;
  readonly name: string;
  readonly scheme: 'http' | 'https';
  readonly port: number;
  /** The path starts with a slash. */
  readonly path: string;
}

/** `text` is not sanitised yet. */
export type PodResponse = { readonly text: string } | { readonly problem: string };

/** Where a pod's own `httpGet` probe goes. */
export type HttpProbe = Pick<PodRequest, 'scheme' | 'port' | 'path'>;

/** The longest list has some hundred entries. */
const mostBytes = 1_000_000;

/**
 * Asks an Image Factory. Only the address that was configured is asked: redirects are not followed.
 *
 * @param factory - its address, as in "https://factory.talos.dev"
 * @param path - as in "/versions"
 * @param timeLimitMs - for the whole answer
 * @throws what the network says
 */
export const askFactory = (
  factory: string,
  path: string,
  timeLimitMs: number,
  init: RequestInit = {},
): Promise<Response> =>
  // By this name: the bundle has no plain `fetch`, so that nobody else loads Node's HTTP client (scripts/build.ts).
  globalThis.fetch(`${factory.replace(/\/+$/, '')}${path}`, {
    ...init,
    signal: AbortSignal.timeout(timeLimitMs),
    redirect: 'manual',
  });

/** @throws Error if it is longer than any answer of a factory, SyntaxError if it is not JSON */
export async function jsonOf({ body }: Response): Promise<unknown> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  // Leaving the loop ends the connection.
  for await (const chunk of body ?? []) {
    bytes += chunk.length;
    if (bytes > mostBytes) throw new Error('the response is too long');
    chunks.push(chunk);
  }
  return JSON.parse(Buffer.concat(chunks).toString('utf8'));
}

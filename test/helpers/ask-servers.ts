import { Agent, get } from 'node:http';
import type { TestContext } from 'vitest';

/** What somebody saw who asked every API server again and again. */
export interface Asked {
  /** The most that were down at once. */
  max: number;
  /** In how many rounds one was down. */
  down: number;
}

/** Whether something answers there, whatever it says. */
const isUp = (url: string, agent: Agent): Promise<boolean> =>
  new Promise((resolve) => {
    const request = get(`${url}/readyz`, { agent }, (response) => {
      response.resume();
      response.on('end', () => resolve(true));
    });
    request.on('error', () => resolve(false));
  });

/**
 * Asks them until the test ends, each over its own connection, knowing nothing of the cluster. It needs the test's
 * context, because the global hook may belong to a concurrent test, whose end would cut the requests in flight.
 */
export function askServers(urls: readonly string[], everyMs: number, { onTestFinished }: TestContext): Asked {
  const agent = new Agent({ keepAlive: true });
  const seen: Asked = { max: 0, down: 0 };
  let isAsking = false;
  const ask = async (): Promise<void> => {
    if (isAsking) return;
    isAsking = true;
    const answers = await Promise.all(urls.map((url) => isUp(url, agent)));
    const away = answers.filter((one) => !one).length;
    seen.max = Math.max(seen.max, away);
    seen.down += away > 0 ? 1 : 0;
    isAsking = false;
  };
  const timer = setInterval(() => void ask(), everyMs);
  onTestFinished(() => {
    clearInterval(timer);
    agent.destroy();
  });
  return seen;
}

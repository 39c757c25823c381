import type { TalosClient } from '../../source/talosctl/client.ts';
import type { Reading, RequestOptions } from '../../source/talosctl/reading.ts';
import type { ReadingRequest } from '../../source/talosctl/readings/table.ts';

type Read = (request: ReadingRequest, nodes: readonly string[], via: RequestOptions) => Promise<Reading<unknown>>;

export const stubClient = (read: Read): Pick<TalosClient, 'read'> => ({
  read: (request, nodes, via) =>
    read(typeof request === 'string' ? { reading: request, args: [] } : request, nodes, via) as never,
});

import http from 'node:http';
import https from 'node:https';
import net from 'node:net';
import { Duplex } from 'node:stream';
import tls from 'node:tls';
import { type SimulatedProcess, systemError } from './process.ts';

/** One end of a connection in memory. */
class Socket extends Duplex {
  /** Null once the other end is gone. */
  peer: Socket | null = null;

  /** The process that has connected. It gets nothing while the computer sleeps. */
  readonly #owner: SimulatedProcess | undefined;
  readonly #unread: (Buffer | null)[] = [];

  constructor(owner?: SimulatedProcess) {
    super({ allowHalfOpen: false });
    this.#owner = owner;
  }

  receive(bytes: Buffer | null): void {
    const read = (): void => {
      for (const one of this.#unread.splice(0)) this.push(one);
    };
    this.#unread.push(bytes);
    if (this.#owner) this.#owner.whenAwake(read);
    else read();
  }

  override _read(): void {}

  override _write(bytes: Buffer, _: string, done: () => void): void {
    process.nextTick(() => {
      this.peer?.receive(bytes);
      done();
    });
  }

  override _final(done: () => void): void {
    this.disconnect();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.disconnect();
    done(error);
  }

  /** Ends the other side's input. This side is told nothing, as its process may be dead. */
  disconnect(): void {
    const { peer } = this;
    this.peer = null;
    if (!peer) return;
    peer.peer = null;
    peer.receive(null);
  }

  /** Frees the socket of a dead process without running its code. Node's HTTP parser would keep all its memory. */
  abandon(): void {
    this.removeAllListeners().on('error', () => {});
    (this as { parser?: { close(): void } | null }).parser?.close();
  }

  resetAndDestroy(): void {
    this.peer?.destroy(systemError('ECONNRESET', 'read'));
    this.destroy();
  }
}

for (const name of ['setTimeout', 'setKeepAlive', 'setNoDelay', 'ref', 'unref']) {
  Object.defineProperty(Socket.prototype, name, {
    value() {
      return this;
    },
  });
}

interface Target {
  readonly host?: string | null | undefined;
  readonly port?: string | number | null | undefined;
}

/** While it exists, every HTTP server listens in memory, whether the test or a program has started it. */
export class Network {
  readonly #servers = new Map<number, http.Server>();
  readonly #accepted = new Set<Socket>();
  readonly #dialled = new Set<Socket>();
  readonly #replaced: object;

  constructor() {
    const servers = this.#servers;
    let nextPort = 40_000;
    this.#replaced = {
      listen(this: http.Server, ...values: readonly unknown[]) {
        const port = nextPort++;
        servers.set(port, this);
        this.address = () => ({ address: '127.0.0.1', family: 'IPv4', port });
        // Node.js would send the real date.
        this.prependListener('request', (_, response) => response.setHeader('date', new Date().toUTCString()));
        this.once('close', () => servers.delete(port));
        for (const callback of values) if (typeof callback === 'function') this.once('listening', () => callback());
        process.nextTick(() => this.emit('listening'));
        return this;
      },
    };
    Object.assign(http.Server.prototype, this.#replaced);
  }

  /** The servers give up on all their clients. */
  dropConnections(): void {
    for (const socket of this.#accepted) socket.destroy();
  }

  stop(): void {
    for (const socket of this.#dialled) socket.abandon();
    for (const server of this.#servers.values()) server.close();
    for (const name of Object.keys(this.#replaced)) Reflect.deleteProperty(http.Server.prototype, name);
  }

  /** The modules of Node.js that reach the network, for this process. No server has TLS, and no name resolves. */
  createModules(owner: SimulatedProcess): Record<string, object> {
    const connect = (target: Target): Socket => this.#connect(owner, target);
    const withMemoryAgent = (module: Pick<typeof http, 'Agent' | 'request'>): object => {
      class Agent extends module.Agent {
        override createConnection = connect;
      }
      function request(...values: [URL | https.RequestOptions, https.RequestOptions?, (() => void)?]) {
        const options = values[0] instanceof URL ? values[1] : values[0];
        if (options && !options.agent) options.agent = new Agent();
        return module.request(...(values as [URL]));
      }
      return { ...module, Agent, request };
    };
    return {
      http: withMemoryAgent(http),
      https: withMemoryAgent(https),
      net: {
        ...net,
        connect: (port: number | Target, host?: string) => connect(typeof port === 'number' ? { port, host } : port),
      },
      tls: { ...tls, connect },
      'dns/promises': { lookup: () => Promise.reject(systemError('ENOTFOUND', 'getaddrinfo')) },
    };
  }

  #connect(owner: SimulatedProcess, { host, port }: Target): Socket {
    const near = new Socket(owner);
    this.#dialled.add(near);
    near.once('close', () => this.#dialled.delete(near));
    const server = this.#servers.get(Number(port));
    if (!server) {
      const error = systemError('ECONNREFUSED', 'connect', { address: host, port });
      owner.startTimer(false, () => near.destroy(error));
      return near;
    }
    const far = new Socket();
    near.peer = far;
    far.peer = near;
    const forget = owner.onExit(() => near.disconnect());
    near.once('close', forget);
    this.#accepted.add(far);
    far.once('close', () => this.#accepted.delete(far));
    server.emit('connection', far);
    owner.schedule(() => near.emit('connect'));
    return near;
  }
}

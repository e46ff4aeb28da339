import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import type { TestContext } from 'node:test';

export interface Proxy {
  readonly address: string;
  /** Closes all connections, including new ones, until the promise of `outage` settles. */
  cutDuring(outage: () => Promise<unknown>): Promise<void>;
}

/** A TCP proxy for the broker at `HOST:PORT`, which lasts as long as the test. */
export async function startProxy(t: TestContext, broker: string): Promise<Proxy> {
  const { hostname, port } = new URL(`tcp://${broker}`);
  const sockets = new Set<Socket>();
  const disconnect = () => sockets.forEach((socket) => socket.destroy());
  let isCut = false;

  const forward = (from: Socket, to: Socket) => {
    sockets.add(from);
    from.on('error', () => {}).on('close', () => to.destroy());
    from.pipe(to);
  };
  const server = createServer((client) => {
    if (isCut) return void client.destroy();
    const upstream = connect(Number(port), hostname);
    forward(client, upstream);
    forward(upstream, client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    disconnect();
  });

  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    async cutDuring(outage) {
      isCut = true;
      disconnect();
      await outage().finally(() => (isCut = false));
    },
  };
}

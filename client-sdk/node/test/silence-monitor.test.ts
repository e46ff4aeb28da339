import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { Server, ServerCredentials, type sendUnaryData } from '@grpc/grpc-js';
import { Cluster } from '../src/cluster.ts';
import { v1 } from '../src/protocol.ts';

function serve(t: TestContext, getMetadata: (call: unknown, done: sendUnaryData<object>) => void): Promise<number> {
  const server = new Server();
  t.after(() => server.forceShutdown());
  server.addService(v1.ClusterService.service, { getMetadata });
  return promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure());
}

test('leaves a silent bootstrap broker that the cluster has fenced', { timeout: 30_000 }, async (t) => {
  const silent = await serve(t, () => {});
  const brokers = [{ brokerId: 1, host: '127.0.0.1', port: silent, state: 'BROKER_STATE_FENCED' }];
  const healthy = await serve(t, (_, done) => done(null, { brokers }));
  const cluster = new Cluster({ bootstrap: `127.0.0.1:${silent},127.0.0.1:${healthy}` });
  t.after(() => cluster.close());
  const bound = { ...cluster.bound(), waitMillis: 60_000 };

  const address = await cluster.atAnyBroker(bound, async (broker) => {
    await broker.call(bound, (...rest) => broker.cluster.getMetadata({}, ...rest));
    return broker.address;
  });

  assert.equal(address, `127.0.0.1:${healthy}`);
});

import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import { encodeBatch } from '../src/batch.ts';
import { ThalwegClient } from '../src/client.ts';
import { v1 } from '../src/protocol.ts';

type Done = grpc.sendUnaryData<object>;

const LOG = { topic: 'events', topicId: Buffer.alloc(16, 1), partition: 0 };
const LIMIT = { timeout: 60_000 };
const host = '127.0.0.1';

/** Broker 1 is cut off, and still takes itself for leader and coordinator. The bootstrap address is an alias of it. */
async function connect(t: TestContext): Promise<ThalwegClient> {
  const record = { key: null, value: Buffer.from('new'), headers: [], timestamp: 0 };
  const batches = encodeBatch(LOG, [record], { producerId: 1n, producerEpoch: 0, base: 0n }, 'none');
  const ports: number[] = [];
  for (const id of [1, 2, 1]) {
    const cutOff = id === 1;
    const server = new grpc.Server();
    t.after(() => server.forceShutdown());
    const metadata = () => ({
      metadataIndex: id,
      metadataLeader: cutOff ? 0 : 2,
      brokers: [
        { brokerId: 1, host, port: ports[0], state: cutOff ? 'BROKER_STATE_ACTIVE' : 'BROKER_STATE_FENCED' },
        { brokerId: 2, host, port: ports[1] },
      ],
      topics: [{ name: LOG.topic, topicId: LOG.topicId, partitions: [{ leader: id }] }],
    });
    server.addService(
      { ...v1.ClusterService.service, ...v1.FetchService.service, ...v1.GroupService.service },
      {
        getMetadata: (_: unknown, done: Done) => done(null, metadata()),
        fetch: (_: unknown, done: Done) =>
          cutOff ? setTimeout(() => done(null, {}), 500).unref() : done(null, { batches }),
        findCoordinator: (_: unknown, done: Done) => done(null, { host, port: ports[id - 1] }),
        membership: (stream: grpc.ServerDuplexStream<object, object>) => {
          stream.on('end', () => stream.end()).resume();
          stream.write({ joined: { memberId: 'one', heartbeatIntervalMillis: 1_000 } });
          if (!cutOff) stream.write({ assignment: { memberEpoch: '1' } });
        },
      },
    );
    ports.push(await promisify(server.bindAsync.bind(server))(`${host}:0`, grpc.ServerCredentials.createInsecure()));
  }
  const client = new ThalwegClient({ bootstrap: `${host}:${ports[2]}` });
  t.after(() => client.close(0));
  return client;
}

test('leaves a leader that is cut off, and whose fetches are empty', LIMIT, async (t) => {
  const client = await connect(t);

  const { value: record } = await client.read({ ...LOG, from: 0n }).next();

  assert.equal(String(record?.value), 'new');
});

test('leaves a coordinator that is cut off', LIMIT, async (t) => {
  const client = await connect(t);
  const stop = new AbortController();
  const options = { group: 'billing', topics: [LOG.topic], signal: stop.signal };

  await client.consume({ ...options, onAssignment: () => stop.abort() }, () => {});

  assert.ok(stop.signal.aborted);
});

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import { encodeBatch } from '../src/batch.ts';
import { ThalwegClient } from '../src/client.ts';
import { FetchPool, FetchSize } from '../src/fetch-size.ts';
import { rpc, v1 } from '../src/protocol.ts';

type Done = grpc.sendUnaryData<object>;
type Stream = grpc.ServerDuplexStream<{ batch: Buffer }, object>;

const MIB = 1 << 20;
const LOG = { topic: 'events', topicId: Buffer.alloc(16, 1), partition: 0 };
const LIMIT = { timeout: 60_000 };

function connect(t: TestContext, port: number): ThalwegClient {
  const client = new ThalwegClient({ bootstrap: `127.0.0.1:${port}` });
  t.after(() => client.close(0));
  return client;
}

async function clientOf(t: TestContext, methods: grpc.UntypedServiceImplementation): Promise<ThalwegClient> {
  const server = new grpc.Server();
  t.after(() => server.forceShutdown());
  const topics = [{ name: LOG.topic, topicId: LOG.topicId, partitions: [{ leader: 1 }] }];
  server.addService(
    { ...v1.ClusterService.service, ...v1.ProduceService.service, ...v1.FetchService.service },
    {
      getMetadata: (_: unknown, done: Done) =>
        done(null, { brokers: [{ brokerId: 1, host: '127.0.0.1', port }], topics }),
      initProducer: (_: unknown, done: Done) => done(null, { producerId: '1' }),
      ...methods,
    },
  );
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', grpc.ServerCredentials.createInsecure());
  return connect(t, port);
}

/**
 * Sends 18 batches to a leader that withholds its responses on the first stream until 16 have arrived. The leader
 * recognizes a duplicate by its bytes. Returns the offset or the error of each batch.
 */
async function sendBacklog(t: TestContext, respond: (stream: Stream) => void, maxCalls = Infinity) {
  const log: Buffer[] = [];
  const store = (batch: Buffer) => {
    const known = log.findIndex((each) => each.equals(batch));
    return { baseOffset: known < 0 ? log.push(batch) - 1 : known };
  };
  let streamed = 0;
  const client = await clientOf(t, {
    produce: ({ request }: { request: { batch: Buffer } }, done: Done) =>
      maxCalls-- > 0 ? done(null, store(request.batch)) : done({ code: grpc.status.INVALID_ARGUMENT }),
    produceStream: (stream: Stream) =>
      stream
        .on('end', () => stream.end())
        .on('data', ({ batch }) => {
          const response = store(batch);
          if (++streamed === 16) respond(stream);
          if (streamed > 16) stream.write(response);
        }),
  });
  const sends = upTo(18).map((fill) => client.send({ ...LOG, value: Buffer.alloc(MIB / 4, fill) }));
  return Promise.all(
    sends.map((sent) =>
      sent.then(
        ({ offset }) => Number(offset),
        (error) => (error.outcomeUnknown ? 'in doubt' : error.reason),
      ),
    ),
  );
}

const upTo = (count: number) => [...Array(count).keys()];
const cut = (stream: Stream) => stream.emit('error', { code: grpc.status.UNAVAILABLE });

test('sends 4 MiB to a partition without a response', LIMIT, async (t) => {
  const respond = (stream: Stream) => upTo(16).forEach((each) => stream.write({ baseOffset: each + 1 }));

  assert.deepEqual(await sendBacklog(t, respond, 1), upTo(18));
});

test('repeats the batches of a broken stream unchanged', LIMIT, async (t) => {
  assert.deepEqual(await sendBacklog(t, cut), upTo(18));
});

test('does not take a later acknowledgement for that of a failed batch', LIMIT, async (t) => {
  const details = [{ typeUrl: '/google.rpc.ErrorInfo', value: rpc.ErrorInfo.serialize({ reason: 'TIMED_OUT' }) }];
  const respond = (stream: Stream) =>
    upTo(16).forEach((each) => stream.write(each === 0 ? { error: { details } } : { baseOffset: each + 1 }));

  assert.deepEqual(await sendBacklog(t, respond), upTo(18));
});

test('reports every batch of a broken stream as in doubt if it cannot be repeated', LIMIT, async (t) => {
  assert.deepEqual(await sendBacklog(t, cut, 1), [0, ...Array(16).fill('in doubt'), 'SEQUENCE_BROKEN']);
});

test('lets a broker send a whole response without waiting', LIMIT, async (t) => {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  connect(t, (server.address() as AddressInfo).port)
    .read(LOG)
    .next()
    .catch(() => {});

  const [{ session }] = (await once(server, 'stream')) as [ServerHttp2Stream];
  await new Promise((resolve) => session?.ping(resolve));
  const window = Math.min(session?.remoteSettings.initialWindowSize ?? 0, session?.state.remoteWindowSize ?? 0);
  session?.destroy();

  assert.ok(window > 12 * MIB, `${window} bytes`);
});

test('asks for 6 MiB of a backlog', LIMIT, async (t) => {
  t.mock.method(performance, 'now', () => 0);
  const record = { key: null, value: Buffer.alloc(MIB), headers: [], timestamp: 0 };
  const batches = encodeBatch(LOG, [record], { producerId: 1n, producerEpoch: 0, base: 0n }, 'none');
  const sizes: number[] = [];
  const stop = new AbortController();
  const client = await clientOf(t, {
    fetch: ({ request }: { request: { maxBytes: number } }, done: Done) =>
      sizes.push(request.maxBytes) < 2 ? done(null, { batches }) : stop.abort(),
  });

  for await (const { offset } of client.read({ ...LOG, from: 0n, signal: stop.signal })) assert.equal(offset, 0n);

  assert.deepEqual(sizes, [MIB, 6 * MIB]);
});

test('keeps fetches small for many readers, a slow reader and a retry', () => {
  const pool = new FetchPool();
  const readers = upTo(4).map(() => new FetchSize(pool));
  const fetch = (receivedBytes: number, nowMillis: number) =>
    readers.map((size) => Object.assign(size, { receivedBytes }).next(nowMillis) / MIB);

  assert.deepEqual(fetch(MIB, 100), [6, 6, 3, 1]);
  assert.deepEqual(fetch(0, 200), [1, 1, 1, 1]);
  assert.deepEqual(fetch(MIB, 5_000), [1, 1, 1, 1]);
  assert.deepEqual(pool, new FetchPool());
});

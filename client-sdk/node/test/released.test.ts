// Programs that worked with release 0.6.0: in TypeScript, and in JavaScript with values of other types.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { encodeBatch } from '../src/batch.ts';
import type { MemberCommand__Output as Command } from '../src/generated/thalweg/v1/MemberCommand.ts';
import type { ClientOptions, ConsumerRecord, Handler, ProducerRecord } from '../src/index.ts';
import { connect, LIMIT, LOG, serve, type Done } from './fake-broker.ts';

const GROUP = { group: 'billing', topics: [LOG.topic] };
const RECORD = { key: null, value: Buffer.from('tea'), headers: [], timestamp: 0 };

/** `LOG` and the queue have one record. */
async function start(t: TestContext, options: object = {}) {
  const batches = encodeBatch(LOG, [RECORD], { producerId: 1n, producerEpoch: 0, base: 0n }, 'none');
  const jobs = [{ ...LOG, ...RECORD, attempt: 1, lockMillis: 1e6 }];
  const joins: Command['join'][] = [];
  const port = await serve(t, {
    membership: (stream: ServerDuplexStream<Command, object>) => {
      stream.on('end', () => stream.end()).on('data', ({ join }: Command) => join && joins.push(join));
      stream.write({ joined: { memberId: 'one', heartbeatIntervalMillis: 1_000 } });
      stream.write({ assignment: { memberEpoch: '1', owned: [{ ...LOG, partitions: [0] }] } });
    },
    fetchOffsets: (_: unknown, done: Done) => done(null, { offsets: [{ offset: 0 }] }),
    commitOffsets: (_: unknown, done: Done) => done(null, {}),
    fetch: ({ request }: { request: { offset: string } }, done: Done) =>
      request.offset === '0' && done(null, { batches }),
    receive: (_: unknown, done: Done) => done(null, { records: jobs.splice(0) }),
    acknowledge: (_: unknown, done: Done) => done(null, {}),
  });
  return { joins, client: connect(t, port, options as ClientOptions) };
}

test('takes numbers as strings, names as numbers, and false for a callback', LIMIT, async (t) => {
  const { joins, client } = await start(t, { bufferBytes: '100', onRetry: false, compression: 'brotli' });

  for (const sessionTimeoutMillis of ['30000', 30_000.5, NaN, '']) {
    const stop = new AbortController();
    const options = { ...GROUP, group: 42, sessionTimeoutMillis, signal: stop.signal };
    await client.consume(options as never, () => stop.abort());
  }
  const { value: record } = await client.read({ ...LOG, partition: '0' as never, from: 0n }).next();

  assert.deepEqual(
    joins.map((join) => `${join?.group} ${join?.sessionTimeoutMillis}`),
    ['42 30000', '42 30000', '42 0', '42 0'],
  );
  assert.equal(record.partition, 0);
  await assert.rejects(client.send({ ...LOG, value: 'v' }), /compression must be/);
  for (const bufferBytes of ['100', 100n]) {
    const { client } = await start(t, { bufferBytes });
    await assert.rejects(client.send({ ...LOG, value: 'v'.repeat(100) }), { reason: 'BUFFER_FULL' });
  }
});

test('sends what Buffer.from converts without a loss', LIMIT, async (t) => {
  const partitioner: ClientOptions['partitioner'] = ({ key, value, headers }) => {
    throw new Error([key, value, ...headers.map(({ value }) => value)].map((bytes) => bytes?.toString('hex')).join());
  };
  const { client } = await start(t, { partitioner, bufferBytes: NaN });
  const send = (fields: object) => client.send({ topic: LOG.topic, ...fields } as ProducerRecord);
  const parsed: unknown = JSON.parse(JSON.stringify(Buffer.from('a')));

  for (const a of [[97], parsed, new Int8Array([97]), new String('a'), { [Symbol.toPrimitive]: () => 'a' }]) {
    await assert.rejects(send({ key: a, value: a, headers: { a } }), { message: '61,61,61' });
  }
  await assert.rejects(send({ key: 'a', value: 'a', headers: false }), { message: '61,61' });
});

test('leaves a handler its own optional parameter', LIMIT, async (t) => {
  const { client } = await start(t);
  const [stop, attempts] = [new AbortController(), [] as number[]];
  const handle = (_: ConsumerRecord, attempt = 1) => {
    attempts.push(attempt);
    stop.abort();
  };

  await client.consume({ ...GROUP, signal: stop.signal }, handle);

  assert.deepEqual(attempts, [1]);
});

test('gives onError the object that the handler got', LIMIT, async (t) => {
  const { client } = await start(t);
  const [stop, records] = [new AbortController(), new Set<object>()];

  await client.work({ ...GROUP, signal: stop.signal, onError: (_, record) => records.add(record) }, (record) => {
    records.add(record);
    stop.abort();
    throw new Error('database down');
  });

  assert.equal(records.size, 1);
});

// These only have to compile.
export const wrap =
  (handler: Handler): Handler =>
  (record) =>
    handler(record);
export const traceOf = ({ headers }: ProducerRecord) => headers?.['trace'];
export const keyOf = ({ key }: ProducerRecord): string | Uint8Array | null | undefined => key;

// A topic grows while records wait and are in flight.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { decodeBatches } from '../src/batch.ts';
import type { ClientOptions } from '../src/index.ts';
import { rpc } from '../src/protocol.ts';
import { connect, LIMIT, LOG, rejection, serve, type Done } from './fake-broker.ts';

interface Request {
  partition: number;
  partitionCount?: number;
  hasKeys?: boolean;
  batch: Buffer;
}

/** A leader that detects duplicates, then rejects stale batches, and loses some requests and responses. */
async function start(t: TestContext, random: () => number, options: Partial<ClientOptions>) {
  const logs: string[][] = Array.from({ length: 12 }, () => []);
  const offsets = new Map<string, number>();
  const sequences = new Map<string, number>();
  const broker = { logs, count: 1, reportedCount: 1, rejections: 0, producerIds: 0 };
  const store = ({ partition, partitionCount, hasKeys, batch }: Request): string | { baseOffset: number } => {
    if (random() < 0.1) return 'TIMED_OUT';
    const [producer, sequence] = [`${partition}/${batch.readBigInt64BE(60)}`, Number(batch.readBigInt64BE(72))];
    const known = offsets.get(`${producer}/${sequence}`);
    if (known !== undefined) return { baseOffset: known };
    if (sequence !== (sequences.get(producer) ?? 0)) return 'OUT_OF_ORDER_SEQUENCE';
    if (partitionCount && partitionCount < broker.count) return (broker.rejections++, 'PARTITIONS_CHANGED');
    const records = [...decodeBatches({ ...LOG, partition }, batch)].flatMap((each) => each.records);
    if (hasKeys !== records.some(({ key }) => key)) return 'CORRUPT_BATCH';
    const baseOffset = logs[partition]!.length;
    logs[partition]!.push(...records.map(({ value }) => String(value).trim()));
    offsets.set(`${producer}/${sequence}`, baseOffset);
    sequences.set(producer, sequence + records.length);
    return random() < 0.1 ? 'TIMED_OUT' : { baseOffset };
  };
  const port: number = await serve(t, {
    getMetadata: (_: unknown, done: Done) => {
      const partitions = Array.from({ length: broker.reportedCount }, () => ({ leader: 1 }));
      if (random() < 0.5) broker.reportedCount = broker.count;
      const topics = [{ name: LOG.topic, topicId: LOG.topicId, partitions }];
      done(null, { brokers: [{ brokerId: 1, host: '127.0.0.1', port }], topics });
    },
    initProducer: (_: unknown, done: Done) => done(null, { producerId: String(++broker.producerIds) }),
    produce: ({ request }: { request: Request }, done: Done) => {
      const result = store(request);
      if (typeof result === 'string') done(rejection(result));
      else done(null, result);
    },
    produceStream: (stream: ServerDuplexStream<Request, object>) => {
      stream.on('end', () => stream.end());
      stream.on('data', (request: Request) => {
        const result = store(request);
        if (typeof result !== 'string') return void stream.write(result);
        const [status] = rejection(result).metadata.get('grpc-status-details-bin');
        stream.write({ error: rpc.Status.deserialize(status as Buffer) });
      });
    },
  });
  return { broker, client: connect(t, port, options) };
}

for (const seed of [1, 2, 3, 4]) {
  test(`stores each record once, and each key in order (seed ${seed})`, LIMIT, async (t) => {
    let state = seed * 7_919;
    const random = () => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
    const byLastByte: ClientOptions['partitioner'] = ({ key }, count, fallback) =>
      key ? key.at(-1)! % count : fallback();
    const { broker, client } = await start(t, random, seed % 2 ? {} : { partitioner: byLastByte });
    const sent: string[] = [];
    const results: Promise<{ partition: number; offset: bigint }>[] = [];
    const send = async (count: number) => {
      for (let i = 0; i < count; i++) {
        const choice = Math.floor(random() * 12);
        const key = ['none', 'named'][choice] ?? `key-${choice}`;
        const value = `${key}/${sent.length}`;
        sent.push(value);
        // The padding makes a backlog large enough to be pipelined.
        const record = { topic: LOG.topic, key: choice === 0 ? null : key, value: value.padEnd(4_000) };
        results.push(client.send(choice === 1 ? { ...record, partition: 0 } : record));
        if (random() < 0.2) await nextTurn();
      }
    };

    for (const count of [2, 6, 12]) {
      await send(200);
      await results.at(-150);
      broker.count = count;
      await send(200);
    }
    const places = await Promise.all(results);

    assert.deepEqual(
      places.map(({ partition, offset }) => broker.logs[partition]?.[Number(offset)]),
      sent,
    );
    // Parents come before their children, as for a group.
    const byKey = (values: string[]) => ({ ...Object.groupBy(values, (value) => value.split('/')[0]!), none: [] });
    assert.deepEqual(byKey(broker.logs.flat()), byKey(sent));
    assert.equal(broker.logs.flat().length, sent.length);
    assert.ok(places.every(({ partition }, index) => partition === 0 || !sent[index]?.startsWith('named')));
    assert.ok(broker.rejections > 0);
  });
}

test('stores a record before one that its partitioner sends', LIMIT, async (t) => {
  const partitioner: ClientOptions['partitioner'] = ({ value }) => {
    if (String(value) === 'outer') void client.send({ topic: LOG.topic, value: 'inner' });
    return 0;
  };
  const { broker, client } = await start(t, () => 1, { partitioner });

  await client.send({ topic: LOG.topic, value: 'first' });
  await client.send({ topic: LOG.topic, value: 'outer' });
  await client.flush();

  assert.deepEqual(broker.logs[0], ['first', 'outer', 'inner']);
});

test('places no record by a new count while an earlier one is in flight', LIMIT, async (t) => {
  const repeated = Promise.withResolvers<Done>();
  const counts: number[] = [];
  let attempts = 0;
  const port: number = await serve(t, {
    getMetadata: (_: unknown, done: Done) => {
      const partitions = Array.from({ length: attempts === 0 ? 1 : 2 }, () => ({ leader: 1 }));
      const topics = [{ name: LOG.topic, topicId: LOG.topicId, partitions }];
      done(null, { brokers: [{ brokerId: 1, host: '127.0.0.1', port }], topics });
    },
    initProducer: (_: unknown, done: Done) => done(null, { producerId: '1' }),
    produce: (_: unknown, done: Done) => (attempts++ === 0 ? done(rejection('TIMED_OUT')) : repeated.resolve(done)),
  });
  const partitioner: ClientOptions['partitioner'] = (_, count) => {
    counts.push(count);
    if (count > 1) throw new Error('placed by the new count');
    return 0;
  };
  const client = connect(t, port, { partitioner });
  const record = { topic: LOG.topic, key: 'key', value: 'value' };
  const first = client.send(record);
  // The client has loaded the new count for this attempt.
  const respond = await repeated.promise;

  const second = assert.rejects(client.send(record), /placed by the new count/);
  await nextTurn();
  const whileInFlight = [...counts];
  respond(null, { baseOffset: 0 });
  await Promise.all([first, second]);

  assert.deepEqual(whileInFlight, [1]);
});

test('frees the buffer of a record that is stored or rejected', LIMIT, async (t) => {
  const { broker, client } = await start(t, () => 1, { bufferBytes: 100 });

  await client.send({ topic: LOG.topic, value: 'a' });
  await assert.rejects(client.send({ ...LOG, partition: 5, value: 'b' }), { reason: 'PARTITION_OUT_OF_RANGE' });
  await client.send({ topic: LOG.topic, value: 'c' });

  assert.deepEqual(broker.logs[0], ['a', 'c']);
});

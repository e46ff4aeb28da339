// Records that are lost, or meant for another group, against a scripted broker.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { encodeBatch } from '../src/batch.ts';
import type { CommitOffsetsRequest__Output as Commit } from '../src/generated/thalweg/v1/CommitOffsetsRequest.ts';
import type { GroupOptions, ThalwegClient } from '../src/index.ts';
import { connect, LIMIT, LOG, rejection, serve, until, type Done } from './fake-broker.ts';

const GROUP = { group: 'billing', topics: [LOG.topic] };
const END = 100;

interface Log {
  committed?: number;
  logStart?: number;
  /** What a lookup finds, if retention then moves on. */
  earliest?: number;
  trimmedTo?: number;
  expiredEnd?: number;
  /** The redelivery header of each record. The records end at `END`. */
  marks?: (string | undefined)[];
}

async function start(t: TestContext, log: Log) {
  const { logStart = 0, earliest = logStart, trimmedTo = 0, expiredEnd, marks = [undefined, undefined] } = log;
  const records = marks.map((mark) => ({
    key: null,
    value: null,
    headers: mark ? [{ name: 'thalweg.redelivery', value: Buffer.from(mark) }] : [],
    timestamp: 0,
  }));
  const batches = encodeBatch(LOG, records, { producerId: 1n, producerEpoch: 0, base: 0n }, 'none');
  batches.writeBigInt64BE(BigInt(END - records.length), 8);
  const port = await serve(t, {
    membership: (stream: ServerDuplexStream<object, object>) => {
      stream.on('end', () => stream.end()).resume();
      stream.write({ joined: { memberId: 'one', heartbeatIntervalMillis: 1_000 } });
      stream.write({ assignment: { memberEpoch: '1', owned: [{ ...LOG, partitions: [0] }] } });
    },
    fetchOffsets: (_: unknown, done: Done) => done(null, { offsets: log.committed ? [{ offset: log.committed }] : [] }),
    commitOffsets: ({ request }: { request: Commit }, done: Done) => {
      log.committed = Number(request.offsets[0]?.offset);
      done(null, {});
    },
    listOffsets: ({ request }: { request: { latest?: boolean } }, done: Done) =>
      done(null, { offset: request.latest ? END : earliest, logEnd: END }),
    fetch: ({ request }: { request: { offset: string } }, done: Done) => {
      const details = { logStart: String(logStart), trimmedTo: String(trimmedTo) };
      if (Number(request.offset) < logStart) done(rejection('OFFSET_OUT_OF_RANGE', details));
      else if (Number(request.offset) < END) done(null, { batches, expiredEnd });
    },
  });
  return connect(t, port);
}

/** The offsets that the group handles until it has committed the end. */
async function consumeAll(t: TestContext, log: Log, options: Partial<GroupOptions> = {}) {
  const offsets: number[] = [];
  const client = await start(t, log);
  await using consumer = client.consume({ ...GROUP, ...options }, ({ offset }) => offsets.push(Number(offset)));
  let hasFailed = false;
  consumer.catch(() => (hasFailed = true));
  await until(() => hasFailed || log.committed === END);
  if (hasFailed) await consumer;
  return offsets;
}

test('fails with the range and the remedy if unread records have expired', LIMIT, async (t) => {
  for (const [log, message] of [
    [{ logStart: 98 }, /offsets 10 to 97 of events-0 .* reset billing --topic events --to earliest --forward-only/],
    [{ logStart: 98, trimmedTo: 50 }, /offsets 50 to 97 /],
    [{ expiredEnd: 98 }, /offsets 10 to 97 .* --partition 0 --to 98 /],
  ] as const) {
    const state = { ...log, committed: 10 };
    await assert.rejects(consumeAll(t, state), { reason: 'OFFSET_OUT_OF_RANGE', message });
    assert.equal(state.committed, 10);
    await assert.rejects((await start(t, log)).read({ ...LOG, from: 10n }).next(), /to 97 .* read from offset 98/);
  }
});

test('warns and continues if the application has chosen where', LIMIT, async (t) => {
  for (const log of [{ logStart: 98 }, { expiredEnd: 98 }]) {
    const warning = once(process, 'warning');
    assert.deepEqual(await consumeAll(t, { ...log, committed: 10 }, { from: 'earliest' }), [98, 99]);
    assert.match(String(await warning), /offsets 10 to 97 of events-0 expired/);
  }
});

test('loses nothing by a trim, or by starting among the remaining records', LIMIT, async (t) => {
  const trimmed = { committed: 10, logStart: 98, trimmedTo: 98 };

  assert.deepEqual(await consumeAll(t, { ...trimmed }, { from: 'latest' }), [98, 99]);
  for (const log of [trimmed, { earliest: 10, logStart: 98 }, { earliest: 5, expiredEnd: 98 }]) {
    assert.deepEqual(await consumeAll(t, log), [98, 99]);
  }
});

test('skips and commits the redeliveries of other groups', LIMIT, async (t) => {
  const marks = ['events/audit', 'events/billing', undefined, 'other/audit', 'events/billing-2'];
  const { value } = await (await start(t, { marks })).read({ ...LOG, from: 95n }).next();

  assert.deepEqual(await consumeAll(t, { marks, committed: 95 }), [96, 97, 98]);
  assert.equal(value.offset, 97n);
});

const RECORD = { ...LOG, value: 'tea' };

async function refusing(t: TestContext): Promise<[ThalwegClient, number]> {
  const port = await serve(t, { initProducer: (_: unknown, done: Done) => done(rejection('FORBIDDEN')) });
  return [connect(t, port), port];
}

for (const method of ['flush', 'close'] as const) {
  test(`${method} reports the failed sends that nothing has observed, once`, LIMIT, async (t) => {
    const [client] = await refusing(t);
    const send = () => client.send(RECORD);
    const ignore = () => {};

    void [send(), send().then(ignore), send().finally(ignore)];
    void [send().catch(ignore), send().then(ignore).finally(ignore).catch(ignore), Promise.allSettled([send()])];

    await assert.rejects(client[method](), { reason: 'FORBIDDEN', metadata: { records: '3' }, outcomeUnknown: false });
    await client[method]();
  });
}

test('close reports the sends that it ends, with an unknown outcome', LIMIT, async (t) => {
  const received = Promise.withResolvers<void>();
  const port = await serve(t, {
    initProducer: (_: unknown, done: Done) => done(null, { producerId: 1 }),
    produce: () => received.resolve(),
  });
  const client = connect(t, port);

  void client.send(RECORD);
  await received.promise;

  await assert.rejects(client.close(0), { reason: 'CLOSED', outcomeUnknown: true });
});

test('a failure outside a flush is an unhandled rejection, and is kept for the next flush', LIMIT, async (t) => {
  const [, port] = await refusing(t);
  const program = `
    import { once } from 'node:events';
    import { ThalwegClient } from './src/index.ts';
    await using client = new ThalwegClient({ bootstrap: '127.0.0.1:${port}', useProxy: false });
    process.on('unhandledRejection', () => {});
    const [late] = [1, 2, 3].map(() => client.send({ topic: '${LOG.topic}', value: 'tea' }));
    await once(process, 'unhandledRejection');
    await late.catch(() => {});`;

  const run = promisify(execFile)(process.execPath, ['--input-type=module', '-e', program]);

  await assert.rejects(run, { code: 1, stderr: /2 records were not delivered/ });
});

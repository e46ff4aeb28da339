import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeBatch } from '../src/batch.ts';
import { Cluster } from '../src/cluster.ts';
import { PartitionReader } from '../src/partition-reader.ts';
import { LIMIT, LOG, rejection, serve, type Done } from './fake-broker.ts';

test('warns once of a damaged object, and not of an outage of the bucket', LIMIT, async (t) => {
  const warn = t.mock.method(process, 'emitWarning', () => {});
  const failures: Record<string, string>[] = [];
  const port = await serve(t, {
    fetch: (_: unknown, done: Done) => {
      const fields = failures.pop();
      done(fields ? rejection('OFFSET_NOT_YET_AVAILABLE', { cause: 'OBJECT_STORAGE', ...fields }) : null, {});
    },
  });
  const cluster = new Cluster({ bootstrap: `127.0.0.1:${port}` });
  t.after(() => cluster.close());
  const reader = new PartitionReader(cluster, LOG);

  failures.push({});
  await reader.fetch(t.signal);
  assert.equal(warn.mock.callCount(), 0);

  failures.push({ damaged: 'true' }, { damaged: 'true' });
  await reader.fetch(t.signal);
  assert.deepEqual(
    warn.mock.calls.map((call) => call.arguments[1]),
    [{ type: 'ThalwegWarning', code: 'DAMAGED_OBJECT' }],
  );
});

for (const [count, from] of [
  [64, 0],
  [65, 64],
  [300, 0],
  [300, 150],
] as const) {
  test(`reads a batch of ${count} records from offset ${from}`, LIMIT, async (t) => {
    const sent = Array.from({ length: count }, (_, index) => ({
      key: index % 2 ? null : Buffer.alloc(0),
      value: index % 3 ? Buffer.alloc(index * 70, index) : null,
      headers: index % 5 ? [] : [{ name: '', value: Buffer.alloc(0) }],
      timestamp: 1_000 - index,
    }));
    const batches = encodeBatch(LOG, sent, { producerId: 1n, producerEpoch: 0, base: 0n }, 'none');
    const port = await serve(t, { fetch: (_: unknown, done: Done) => done(null, { batches }) });
    const cluster = new Cluster({ bootstrap: `127.0.0.1:${port}` });
    t.after(() => cluster.close());
    const reader = new PartitionReader(cluster, LOG);
    reader.position = { offset: BigInt(from) };

    const read = [];
    for (const record of await reader.fetch(t.signal)) {
      assert.equal(reader.position.offset, BigInt(from + read.length));
      if (record) read.push(record);
    }

    const { topic, partition } = LOG;
    assert.deepEqual(read, sent.map((each, at) => ({ ...each, topic, partition, offset: BigInt(at) })).slice(from));
  });
}

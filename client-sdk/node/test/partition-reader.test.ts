import assert from 'node:assert/strict';
import { test } from 'node:test';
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

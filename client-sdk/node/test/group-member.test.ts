import assert from 'node:assert/strict';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Server, ServerCredentials, type sendUnaryData, type ServerDuplexStream } from '@grpc/grpc-js';
import { ThalwegClient } from '../src/client.ts';
import { v1 } from '../src/protocol.ts';

test('repeats a join that a live coordinator never answers', { timeout: 30_000 }, async (t) => {
  const server = new Server();
  t.after(() => server.forceShutdown());
  let joins = 0;
  server.addService(v1.GroupService.service, {
    findCoordinator: (_: unknown, done: sendUnaryData<object>) => done(null, { host: '127.0.0.1', port }),
    membership: (stream: ServerDuplexStream<object, object>) => {
      if (++joins === 1) return;
      stream.on('end', () => stream.end()).resume();
      stream.write({ joined: { memberId: 'one', heartbeatIntervalMillis: 1_000 } });
      stream.write({ assignment: { memberEpoch: '1' } });
    },
  });
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure());
  const client = new ThalwegClient({ bootstrap: `127.0.0.1:${port}` });
  t.after(() => client.close(0));
  const stop = new AbortController();
  const options = { group: 'billing', topics: ['orders'], sessionTimeoutMillis: 200, signal: stop.signal };

  await client.consume({ ...options, onAssignment: () => stop.abort() }, () => {});

  assert.ok(joins > 1);
});

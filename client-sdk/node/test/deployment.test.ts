// The client where services run: behind a proxy, with a name whose address changes, and in a bundle.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import dns from 'node:dns/promises';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import type { Metadata } from '@grpc/grpc-js';
import { build } from 'esbuild';
import { CODECS } from '../src/compression.ts';
import type { ThalwegError } from '../src/index.ts';
import { connect, LIMIT, LOG, rejection, serve, until, type Done } from './fake-broker.ts';

const createTopic = (_: unknown, done: Done) => done(null, { partitions: 1 });

async function listen(t: TestContext, onSocket: (socket: Socket) => void, ip = '127.0.0.1', port = 0) {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket) && onSocket(socket.on('error', () => {})));
  await once(server.listen(port, ip), 'listening');
  t.after(() => server.close() && sockets.forEach((socket) => socket.destroy()));
  return (server.address() as AddressInfo).port;
}

test('names the proxy of the environment, and can ignore it', LIMIT, async (t) => {
  const port = await serve(t, { createTopic });
  const proxy = await listen(t, (socket) => socket.end('HTTP/1.1 403 Forbidden\r\n\r\n'));
  const { env } = process;
  process.env = { https_proxy: `http://ada:secret@127.0.0.1:${proxy}` };
  t.after(() => (process.env = env));
  const warning = once(process, 'warning');
  const errors: ThalwegError[] = [];

  connect(t, port, { onRetry: (error) => errors.push(error) })
    .send({ ...LOG, value: '' })
    .catch(() => {});
  await until(() => errors.length > 0);
  await connect(t, port, { useProxy: false, onRetry: assert.ifError }).createTopic({ name: 'direct' });

  for (const text of [String(errors[0]), String(await warning)]) {
    assert.match(text, new RegExp(`through the proxy 127.0.0.1:${proxy} \\(from https_proxy; .* useProxy: false`));
    assert.doesNotMatch(text, /secret/);
  }
});

for (const behavior of ['refuses connections', 'is silent']) {
  test(`follows a name whose old address ${behavior}`, LIMIT, async (t) => {
    const port = await serve(t, { createTopic });
    if (behavior === 'is silent') await listen(t, () => {}, '127.0.0.2', port);
    let address = '127.0.0.2';
    const lookup = t.mock.method(dns, 'lookup', async () => [{ address, family: 4 }]);
    // gRPC's own interval between lookups would outlast this timeout.
    const client = connect(t, port, { bootstrap: `broker.test:${port}`, timeoutMillis: 25_000, useProxy: false });

    const created = client.createTopic({ name: 'moved' });
    await until(() => lookup.mock.callCount() >= 2);
    address = '127.0.0.1';

    assert.equal((await created).partitions, 1);
  });
}

test('numbers the attempts to create a topic, so that the cluster applies one', LIMIT, async (t) => {
  const attempts: string[] = [];
  const port = await serve(t, {
    createTopic: ({ metadata }: { metadata: Metadata }, done: Done) =>
      done(attempts.push(String(metadata.get('thalweg-attempt'))) === 1 ? rejection('TIMED_OUT') : null, {}),
  });
  const client = connect(t, port);

  await client.createTopic({ name: 'first' });
  await client.createTopic({ name: 'second' });

  const [first, second] = [attempts[0], attempts[2]].map((attempt) => attempt?.slice(0, 36));
  assert.deepEqual(attempts, [`${first}/1`, `${first}/2`, `${second}/1`]);
  assert.notEqual(first, second);
});

for (const format of ['esm', 'cjs'] as const) {
  test(`reads every codec from a bundle in ${format} format`, LIMIT, async (t) => {
    const topics = [
      {
        name: 'rivers',
        topicId: Buffer.from('00112233445566778899aabbccddeeff', 'hex'),
        partitions: Array(8).fill({ leader: 1 }),
      },
    ];
    const golden = CODECS.map((codec) => readFileSync(`../../docs/design/batch-format/${codec}.batch.hex`, 'utf8'));
    const port: number = await serve(t, {
      getMetadata: (_: unknown, done: Done) =>
        done(null, { brokers: [{ brokerId: 1, host: '127.0.0.1', port }], topics }),
      fetch: (_: unknown, done: Done) =>
        done(null, { batches: Buffer.from(String(golden.pop()).replace(/#.*|\s/g, ''), 'hex') }),
    });
    const contents = `
      import { ThalwegClient } from '@thalweg/client';
      const client = new ThalwegClient({ bootstrap: '127.0.0.1:${port}', useProxy: false });
      const read = () => client.read({ topic: 'rivers', partition: 7, from: 0n }).next();
      Promise.all(Array.from({ length: ${CODECS.length} }, read)).then((results) => {
        console.log(results.map(({ value }) => value.key).join(), 'require' in globalThis);
        return client.close();
      });`;
    const directory = mkdtempSync(join(tmpdir(), 'thalweg-bundle-'));
    t.after(() => rmSync(directory, { recursive: true }));
    const outfile = join(directory, format === 'esm' ? 'main.mjs' : 'main.cjs');

    await build({ stdin: { contents, resolveDir: '.' }, bundle: true, platform: 'node', format, outfile });
    const env = { TMPDIR: join(directory, 'missing') };
    const { stdout, stderr } = await promisify(execFile)(process.execPath, [outfile], { cwd: directory, env });

    assert.equal(stdout + stderr, `${CODECS.map(() => 'river')} false\n`);
  });
}

// What becomes of a record before it is sent: checks, serdes, the choice of a partition, and compression.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test, type TestContext } from 'node:test';
import { CODECS, compress, decompress } from '../src/compression.ts';
import { Serdes, ThalwegClient, type ClientOptions, type ProducerRecord } from '../src/index.ts';
import { KeylessRouter, type KeylessRouting } from '../src/keyless-router.ts';
import { compressLz4, decompressLz4 } from '../src/lz4.ts';
import { connect, LOG, serve } from './fake-broker.ts';

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');
const open = async (t: TestContext, options?: Partial<ClientOptions>) => connect(t, await serve(t, {}), options);

test('rejects a record that would be changed silently', async (t) => {
  const client = await open(t);
  const send = (fields: object) => client.send({ ...LOG, value: 'v', ...fields } as ProducerRecord);

  for (const wrong of [
    [{ item: 'tea' }],
    [1, 256],
    [0.5],
    ['1'],
    { length: 2 },
    new Uint16Array([256]),
    true,
    'half \ud83d',
  ]) {
    await assert.rejects(send({ key: wrong }), /TypeError: the key/);
    await assert.rejects(send({ value: wrong }), /TypeError: the value/);
    await assert.rejects(send({ headers: { to: wrong } }), /TypeError: the header to/);
  }
  for (const key of [2 ** 53, 1.5, NaN]) await assert.rejects(send({ key }), /an integer within 2\^53/);
  await assert.rejects(send({ key: 2n ** 63n }), RangeError);
  await assert.rejects(send({ value: undefined }), /not undefined/);
  await assert.rejects(send({ headers: new Map([['to', 'ada']]) }), /not Map/);
  await assert.rejects(send({ partition: 'length' }), /partition must be a number/);
  await assert.rejects(send({ value: NaN, valueSerde: Serdes.json() }), { reason: 'SERIALIZATION' });
  // @ts-expect-error A value needs a serde of its own type.
  await assert.rejects(client.send({ ...LOG, value: 'text', valueSerde: Serdes.integers() }), /expected an integer/);
  // @ts-expect-error An object needs a serde.
  await assert.rejects(client.send({ ...LOG, value: { item: 'tea' } }), /set valueSerde/);
});

test('rejects options that would be misread', async (t) => {
  const client = await open(t);
  const group = { group: 'billing', topics: [LOG.topic] };

  for (const wrong of [{ timeoutMillis: '5000' }, { bufferBytes: '32MB' }, { keyless: 'sticky' }, { useProxy: 'no' }]) {
    const options = { bootstrap: '127.0.0.1:1', ...wrong } as ClientOptions;
    assert.throws(() => new ThalwegClient(options), new RegExp(`${Object.keys(wrong)} must be`));
  }
  for (const wrong of [
    { topics: 'events' },
    { from: 'LATEST' },
    { sessionTimeoutMillis: '30s' },
    { handlerTimeoutMillis: 0 },
    { valueSerde: Serdes.json },
  ]) {
    await assert.rejects(
      client.consume({ ...group, ...(wrong as object) }, () => {}),
      new RegExp(`${Object.keys(wrong)} must`),
    );
  }
  await assert.rejects(client.read({ ...LOG, from: 5 as never }).next(), /from must be a bigint/);
  await assert.rejects(client.createTopic({ name: 'new', numPartitions: 6 } as never), /numPartitions is unknown/);
  await assert.rejects((await open(t, { partitioner: () => 1 })).send({ topic: LOG.topic, value: '' }), {
    reason: 'PARTITION_OUT_OF_RANGE',
  });
});

test('writes numbers big-endian, and only if they fit', () => {
  assert.equal(hex(Serdes.doubles().serialize(-1.5)), 'bff8000000000000');
  assert.equal(Serdes.doubles().deserialize(Buffer.from('bff8000000000000', 'hex')), -1.5);
  assert.throws(() => Serdes.doubles().serialize(NaN), /not NaN/);
  assert.throws(() => Serdes.integers().serialize(2 ** 31), RangeError);
  assert.throws(() => Serdes.integers().deserialize(Buffer.alloc(8)), /expected 4 bytes/);
  assert.throws(() => Serdes.uuids().serialize('c-42'), /UUID/);
  assert.throws(() => Serdes.string().deserialize(Buffer.from([0xff])), /not UTF-8/);
});

test('writes only the JSON that keeps its meaning', () => {
  const { serialize } = Serdes.json();
  const lossy = [NaN, Infinity, new Map(), new Set(), /a/, new Error(), Buffer.alloc(1), () => {}, Symbol()];

  for (const wrong of [...lossy, new Date(NaN), 2 ** 60, 1n]) {
    for (const value of [wrong, [wrong], { nested: { wrong } }]) assert.throws(() => serialize(value), /cannot hold/);
  }
  for (const value of [undefined, [undefined]]) assert.throws(() => serialize(value), /cannot hold/);
  assert.equal(
    String(serialize({ at: new Date(0), absent: undefined, list: [null, 1e30, '\ud83d'] })),
    '{"at":"1970-01-01T00:00:00.000Z","list":[null,1e+30,"\\ud83d"]}',
  );
});

test('does not round the integers of JSON', () => {
  const text = '{"id":-9007199254740993,"safe":9007199254740991,"text":"\\" 9007199254740993","pi":3.141592653589793}';
  const value = { id: -9007199254740993n, safe: 9007199254740991, text: '" 9007199254740993', pi: Math.PI };
  const exact = Serdes.json({ bigints: true });

  assert.throws(() => Serdes.json().deserialize(Buffer.from(text)), /-9007199254740993 is beyond/);
  assert.throws(() => exact.deserialize(Buffer.from('[1e999]')), /too large/);
  assert.deepEqual(exact.deserialize(Buffer.from(text)), value);
  assert.equal(String(exact.serialize(value)), text);
});

test('rounds a decimal of JSON only on request', () => {
  const read = (text: string, options = {}) => Serdes.json(options).deserialize(Buffer.from(text));
  const doubles = '[19.99,0.30000000000000004,0.10000000000000001,1.50000000000000000000,0.00000000000000000,5e-324]';

  assert.deepEqual(read(doubles), JSON.parse(doubles));
  for (const text of ['1234567890123456.78', '1.000000000000000001', '9007199254740993.0', '1e-999']) {
    assert.throws(() => read(`{"total":${text}}`), /would be rounded .* roundDecimals/);
    assert.equal(read(text, { roundDecimals: true }), Number(text));
  }
});

/** The records that each partition gets of a burst. */
function spread(router: KeylessRouter, records: number, leaders = [1, 1, 1, 1, 1, 1]) {
  const partitions = leaders.map((leader) => ({ leader }));
  const chosen = Array.from({ length: records }, () => router.next(partitions, 164));
  const runs = chosen.filter((partition, index) => partition !== chosen[index - 1]).length;
  return { runs, counts: leaders.map((_, partition) => chosen.filter((each) => each === partition).length) };
}

test('spreads a burst evenly in growing runs, and rotates again after it', () => {
  for (const records of [100, 1_200, 50_000]) {
    const router = new KeylessRouter('ADAPTIVE');
    const { counts, runs } = spread(router, records);
    assert.ok(Math.max(...counts) <= 1.2 * Math.min(...counts), String(counts));
    assert.ok(runs < 500, `${runs} runs`);
    router.pendingBytes = 0;
    assert.deepEqual(spread(router, 6).counts, [1, 1, 1, 1, 1, 1]);
  }
});

test('skips partitions without a leader only by default', () => {
  const counts = (routing: KeylessRouting, leaders: number[]) => spread(new KeylessRouter(routing), 6, leaders).counts;

  assert.deepEqual(counts('ADAPTIVE', [1, 0, 1]), [3, 0, 3]);
  assert.deepEqual(counts('ADAPTIVE', [0, 0, 0]), [2, 2, 2]);
  assert.deepEqual(counts('ROUND_ROBIN', [1, 0, 1]), [2, 2, 2]);
  assert.equal(spread(new KeylessRouter('ROUND_ROBIN'), 1_200).runs, 1_200);
  assert.equal(spread(new KeylessRouter('STICKY'), 2_000).runs, 2);
});

test('reads its own zstd frames, if they are whole and within the limit', () => {
  const [codec, text] = [CODECS.indexOf('zstd'), Buffer.from('order '.repeat(50_000))];

  assert.ok(decompress(codec, compress('zstd', text)).equals(text));
  assert.throws(() => decompress(codec, compress('zstd', text).subarray(0, -1)), /unexpected end/);
  assert.throws(() => decompress(codec, compress('zstd', Buffer.alloc((64 << 20) + 1))), /larger than 67108864/);
});

test('reads its own LZ4 frames, within a limit', () => {
  const noise = createHash('shake256', { outputLength: 70_000 }).digest();
  const text = Buffer.from(Array.from({ length: 20_000 }, (_, number) => `order ${number}`).join());

  for (const bytes of [Buffer.alloc(0), Buffer.alloc(13), Buffer.alloc(200_000), noise, Buffer.concat([text, noise])]) {
    assert.ok(decompressLz4(compressLz4(bytes), 1 << 20).equals(bytes));
  }
  assert.ok(compressLz4(text).length < text.length / 2);
  assert.throws(() => decompressLz4(compressLz4(text), text.length - 1), /after decompression/);
  assert.throws(() => decompressLz4(compressLz4(text).subarray(0, 1_000), 1 << 20), RangeError);
});

test('reads an LZ4 frame with a size, checksums and linked blocks', () => {
  const frame = (distance: string) => {
    const blocks = ['04000080 61626364 cccccccc', `05000000 04${distance} 1021 cccccccc`];
    return Buffer.from(`04224d18 5c40 0d00000000000000 cc ${blocks} 00000000 cccccccc`.replace(/[ ,]/g, ''), 'hex');
  };

  assert.equal(String(decompressLz4(frame('0400'), 100)), 'abcdabcdabcd!');
  assert.throws(() => decompressLz4(frame('0500'), 100), /outside the data/);
});

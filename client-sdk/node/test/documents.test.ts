// The client against the values that the documents give to authors of clients.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { decodeBatches } from '../src/batch.ts';
import { CODECS } from '../src/compression.ts';
import { murmur2, partitionOf } from '../src/partitioner.ts';

const PAGE = readFileSync('../../docs/other-languages.md', 'utf8');
const SOURCE = { topic: 'rivers', topicId: Buffer.from('00112233445566778899aabbccddeeff', 'hex'), partition: 7 };

function golden(name: string): Buffer {
  const text = readFileSync(`../../docs/design/batch-format/${name}.batch.hex`, 'utf8');
  return Buffer.from(text.replace(/#.*|\s/g, ''), 'hex');
}

for (const codec of CODECS) {
  test(`reads the golden batch of codec ${codec}`, () => {
    const records = [...decodeBatches(SOURCE, golden(codec))].flatMap((batch) => batch.records);

    assert.deepEqual(
      records.map((each) => [each.key?.toString(), each.value?.toString(), each.headers.length, each.timestamp]),
      [
        ['river', 'Rhine, 1233 km', 2, 1790000000000],
        [undefined, 'no key', 0, 1790000000250],
        ['river', undefined, 0, 1789999999995],
      ],
    );
  });
}

test('counts the offset of a control batch and hides its record', () => {
  const [stamped, control] = decodeBatches(SOURCE, Buffer.concat([golden('stamped'), golden('epoch-start')]));

  assert.equal(stamped?.records[2]?.offset, 1002n);
  assert.deepEqual(control, { records: [], end: { offset: 1004n, epoch: 40n } });
});

test('refuses a batch of another partition, or one that is cut off', () => {
  assert.throws(() => [...decodeBatches({ ...SOURCE, partition: 8 }, golden('none'))], /checksum/);
  assert.throws(() => [...decodeBatches(SOURCE, golden('none').subarray(0, -1))], /truncated/);
});

test('hashes keys as the page says', () => {
  const rows = [...PAGE.matchAll(/^\| `(.+)` \| (-?\d+) \| (\d+) \| (\d+) \|$/gm)];

  assert.ok(rows.length > 3);
  for (const [, text = '', ...expected] of rows) {
    const key = Buffer.from(text);
    assert.deepEqual([murmur2(key), partitionOf(key, 6), partitionOf(key, 12)], expected.map(Number));
  }
});

test('the page shows the example that is compiled', () => {
  assert.ok(readFileSync('../../docs/node.md', 'utf8').includes(readFileSync('examples/orders.ts', 'utf8')));
});

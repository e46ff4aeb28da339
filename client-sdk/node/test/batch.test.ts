// Record sections that this client does not write.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import zlib from 'node:zlib';
import { decodeBatches, encodeBatch } from '../src/batch.ts';
import { LOG } from './fake-broker.ts';

const { crc32c } = zlib as typeof zlib & { crc32c: typeof zlib.crc32 };

function read(count: number, sectionHex: string) {
  const contents = Array(count).fill({ key: null, value: null, headers: [], timestamp: 0 });
  const header = encodeBatch(LOG, contents, { producerId: 1n, producerEpoch: 0, base: 0n }, 'none').subarray(0, 92);
  const batch = Buffer.concat([header, Buffer.from(sectionHex.replaceAll(' ', ''), 'hex')]);
  batch.writeInt32BE(batch.length, 4);
  const checked = Buffer.concat([LOG.topicId, Buffer.alloc(4), batch.subarray(0, 8), batch.subarray(36)]);
  batch.writeUInt32BE(crc32c(checked), 32);
  return [...decodeBatches(LOG, batch)].flatMap(({ records }) => records);
}

test('skips unknown fields, and stops at the record count', () => {
  const records = read(2, '1007 0a03120161 1a020a00 0a05 2807 120162 0a03120163');

  assert.equal(records.map(({ value }) => value).join(), 'a,b');
});

test('refuses a section with too few records, or a record that is cut off', () => {
  assert.throws(() => read(2, '0a03120161 1007'), { reason: 'CORRUPT_BATCH', message: /1 of 2 records/ });
  assert.throws(() => read(1, '0a04120161'), { reason: 'CORRUPT_BATCH' });
  assert.throws(() => read(2, '0a03120261 0a00'), { reason: 'CORRUPT_BATCH' });
});

test('reads a header whose name is not UTF-8', () => {
  assert.deepEqual(read(1, '0a05 1a03 0a01ff')[0]?.headers, [{ name: '\ufffd', value: Buffer.alloc(0) }]);
});

// The bytes of docs/design/protocols.md#batch-format.
import zlib from 'node:zlib';
import { CODECS, compress, decompress, type Compression } from './compression.ts';
import { ThalwegError } from './errors.ts';
import { Reader, RecordSet, StoredRecord } from './protocol.ts';
import type { ConsumerRecord, Partition, Position, RecordContent } from './records.ts';

// @types/node does not declare it yet.
const { crc32c } = zlib as typeof zlib & { crc32c: typeof zlib.crc32 };
if (!crc32c) throw new Error(`@thalweg/client needs Node.js 26.15 or later, but this is ${process.version}`);

const MAGIC = 1;
const HEADER_BYTES = 92;
const CODEC_BITS = 0b111;
const CONTROL_BIT = 1 << 5;
/** The records of a whole batch would survive garbage collections while they wait for the handler. */
const PART_RECORDS = 64;
const RECORD_TAG = 0x0a;
const AT = {
  attributes: 1,
  length: 4,
  baseOffset: 8,
  leaderEpoch: 16,
  crc: 32,
  count: 36,
  lastOffsetDelta: 40,
  baseTime: 44,
  maxTime: 52,
  producerId: 60,
  producerEpoch: 68,
  baseSequence: 72,
} as const;

/** What lets a leader recognise a batch that it has already. */
export interface Sequence {
  readonly producerId: bigint;
  readonly producerEpoch: number;
  readonly base: bigint;
}

/** A batch, or consecutive records of a large one. */
export interface Batch {
  /** None in a control batch. */
  readonly records: ConsumerRecord[];
  readonly end: Position;
}

/** A `Record` as protobufjs decodes it. Empty lists and absent bytes are one shared array. */
interface Decoded {
  key: Buffer | null;
  value: Buffer | null;
  headers: { name: string; value: Buffer | [] }[];
  createTimeDeltaMillis: { toNumber(): number };
}

export function encodeBatch(to: Partition, records: RecordContent[], sequence: Sequence, codec: Compression): Buffer {
  const baseTime = records[0]?.timestamp ?? 0;
  const maxTime = records.reduce((latest, record) => Math.max(latest, record.timestamp), baseTime);
  const section = RecordSet.encode({
    records: records.map(({ key, value, headers, timestamp }) => ({
      key,
      value,
      headers,
      createTimeDeltaMillis: timestamp - baseTime,
    })),
  }).finish() as Buffer;
  const batch = Buffer.concat([Buffer.alloc(HEADER_BYTES), compress(codec, section)]);
  batch.writeUInt8(MAGIC);
  batch.writeUInt16BE(CODECS.indexOf(codec), AT.attributes);
  batch.writeInt32BE(batch.length, AT.length);
  batch.writeInt32BE(records.length, AT.count);
  batch.writeInt32BE(records.length - 1, AT.lastOffsetDelta);
  batch.writeBigInt64BE(BigInt(baseTime), AT.baseTime);
  batch.writeBigInt64BE(BigInt(maxTime), AT.maxTime);
  batch.writeBigInt64BE(sequence.producerId, AT.producerId);
  batch.writeInt32BE(sequence.producerEpoch, AT.producerEpoch);
  batch.writeBigInt64BE(sequence.base, AT.baseSequence);
  batch.writeUInt32BE(checksum(to, batch), AT.crc);
  return batch;
}

/** Unpacks one part of a batch at a time, so that the batches before a corrupt one are delivered. */
export function* decodeBatches(from: Partition, bytes: Buffer): Generator<Batch> {
  let rest = bytes;
  while (rest.length > 0) {
    const length = rest.length < HEADER_BYTES ? 0 : rest.readInt32BE(AT.length);
    if (length < HEADER_BYTES || length > rest.length) throw corrupt(from, 'a batch is truncated');
    const batch = rest.subarray(0, length);
    try {
      yield* decodeParts(from, batch);
    } catch (error) {
      throw corrupt(from, `the batch at offset ${batch.readBigInt64BE(AT.baseOffset)} cannot be read: ${error}`);
    }
    rest = rest.subarray(length);
  }
}

function* decodeParts(from: Partition, batch: Buffer): Generator<Batch> {
  if (batch[0] !== MAGIC) throw new RangeError(`format ${batch[0]} is unknown`);
  if (batch.readUInt32BE(AT.crc) !== checksum(from, batch)) throw new RangeError('wrong checksum');
  const attributes = batch.readUInt16BE(AT.attributes);
  const epoch = batch.readBigInt64BE(AT.leaderEpoch);
  let offset = batch.readBigInt64BE(AT.baseOffset);
  const end = { offset: offset + BigInt(batch.readInt32BE(AT.lastOffsetDelta) + 1), epoch };
  if (attributes & CONTROL_BIT) return yield { records: [], end };
  const count = batch.readInt32BE(AT.count);
  const baseTime = Number(batch.readBigInt64BE(AT.baseTime));
  const section = new Reader(decompress(attributes & CODEC_BITS, batch.subarray(HEADER_BYTES)));
  let records: ConsumerRecord[] = [];
  for (let read = 0; read < count; read++) {
    if (records.length === PART_RECORDS) {
      yield { records, end: { offset, epoch } };
      records = [];
    }
    const stored = nextRecord(section);
    if (!stored) throw new RangeError(`${read} of ${count} records`);
    const { key, value, headers, createTimeDeltaMillis } = stored;
    records.push({
      topic: from.topic,
      partition: from.partition,
      offset: offset++,
      key,
      value,
      headers: headers.length === 0 ? [] : headers.map(({ name, value }) => ({ name, value: bufferOf(value) })),
      timestamp: baseTime + createTimeDeltaMillis.toNumber(),
    });
  }
  yield { records, end };
}

/** The next record of a `RecordSet`, after any unknown fields. */
function nextRecord(section: Reader): Decoded | undefined {
  while (section.pos < section.len) {
    const tag = section.tag();
    if (tag === RECORD_TAG) return StoredRecord.decode(section, section.size()) as unknown as Decoded;
    section.skipType(tag & 7, 0, tag >>> 3);
  }
  return undefined;
}

function bufferOf(bytes: Buffer | []): Buffer {
  return Array.isArray(bytes) ? Buffer.alloc(0) : bytes;
}

function checksum({ topicId, partition }: Partition, batch: Buffer): number {
  const index = Buffer.alloc(4);
  index.writeInt32BE(partition);
  const parts = [topicId, index, batch.subarray(0, AT.baseOffset), batch.subarray(AT.count)];
  return parts.reduce((crc, part) => crc32c(part, crc), 0);
}

function corrupt({ topic, partition }: Partition, why: string): ThalwegError {
  return new ThalwegError('CORRUPT_BATCH', `${topic}-${partition}: ${why}`);
}

import type { RecordContent } from './records.ts';
import { bytesOf } from './serdes.ts';

/** Returns a partition below `partitions` for a serialized record. `defaultPartition` gives the client's choice. */
export type Partitioner = (
  record: RecordContent & { readonly topic: string },
  partitions: number,
  defaultPartition: () => number,
) => number;

const SEED = 0x9747b28c;
const MULTIPLIER = 0x5bd1e995;

/** MurmurHash2 with 32 bits, as a signed number. */
export function murmur2(bytes: string | Uint8Array): number {
  const key = Buffer.isBuffer(bytes) ? bytes : bytesOf('the key', bytes);
  const rest = key.length % 4;
  const words = key.length - rest;
  let hash = SEED ^ key.length;
  for (let at = 0; at < words; at += 4) {
    const word = Math.imul(key.readInt32LE(at), MULTIPLIER);
    hash = Math.imul(hash, MULTIPLIER) ^ Math.imul(word ^ (word >>> 24), MULTIPLIER);
  }
  if (rest > 0) hash = Math.imul(hash ^ key.readUIntLE(words, rest), MULTIPLIER);
  hash = Math.imul(hash ^ (hash >>> 13), MULTIPLIER);
  return hash ^ (hash >>> 15);
}

/** The partition that the Java client chooses too. */
export function partitionOf(key: string | Uint8Array, partitions: number): number {
  if (!(Number.isInteger(partitions) && partitions > 0))
    throw new RangeError(`cannot choose among ${partitions} partitions`);
  return (murmur2(key) & 0x7fffffff) % partitions;
}

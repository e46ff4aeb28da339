import { gunzipSync, gzipSync } from 'node:zlib';
import * as zstd from 'fzstd';
import snappy from 'snappyjs';
import { compressLz4, decompressLz4 } from './lz4.js';

/** In the order of their numbers in a batch's attributes. */
export const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

/** What a producer can write. */
export type Compression = Exclude<(typeof CODECS)[number], 'zstd'>;

const MAX_BYTES = 64 << 20;

export function compress(codec: Compression, bytes: Buffer): Buffer {
  switch (codec) {
    case 'none':
      return bytes;
    case 'gzip':
      return gzipSync(bytes);
    case 'snappy':
      return snappy.compress(bytes);
    case 'lz4':
      return compressLz4(bytes);
  }
}

export function decompress(codec: number, bytes: Buffer): Buffer {
  switch (CODECS[codec]) {
    case 'none':
      return bytes;
    case 'gzip':
      return gunzipSync(bytes, { maxOutputLength: MAX_BYTES });
    case 'snappy':
      return snappy.uncompress(bytes, MAX_BYTES);
    case 'lz4':
      return decompressLz4(bytes, MAX_BYTES);
    case 'zstd':
      return decompressZstd(bytes);
    default:
      throw new RangeError(`codec ${codec} is unknown`);
  }
}

function decompressZstd(bytes: Buffer): Buffer {
  const blocks: Buffer[] = [];
  let length = 0;
  new zstd.Decompress((block) => {
    length += block.length;
    if (length > MAX_BYTES) throw new RangeError(`more than ${MAX_BYTES} bytes after decompression`);
    blocks.push(Buffer.from(block));
  }).push(bytes, true);
  return Buffer.concat(blocks);
}

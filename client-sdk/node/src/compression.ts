import { gunzipSync, gzipSync, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import snappy from 'snappyjs';
import { compressLz4, decompressLz4 } from './lz4.ts';

/** In the order of their numbers in a batch's attributes. */
export const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

export type Compression = (typeof CODECS)[number];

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
    case 'zstd':
      return zstdCompressSync(bytes);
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
      return zstdDecompressSync(bytes, { maxOutputLength: MAX_BYTES });
    default:
      throw new RangeError(`codec ${codec} is unknown`);
  }
}

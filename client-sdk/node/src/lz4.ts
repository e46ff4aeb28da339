// The LZ4 frame and block formats. The checksums of a frame are skipped, because the batch's checksum covers it.
const MAGIC = 0x184d2204;
/** The magic, independent blocks of at most 64 KiB, and the checksum of these two settings. */
const HEADER = Buffer.from('04224d18604082', 'hex');
const FLAG = { dictionary: 0x01, contentSize: 0x08, blockChecksum: 0x10 } as const;
const BLOCK_BYTES = 64 << 10;
const UNCOMPRESSED = 0x8000_0000;
const MIN_MATCH = 4;
/** The format requires a block to end with literals, and its last match to start well before its end. */
const LAST_LITERALS = 5;
const LAST_MATCH_DISTANCE = 12;
const HASH_BITS = 12;
/** A length of this value in a token continues in the following bytes. */
const EXTENDED = 15;

export function compressLz4(bytes: Buffer): Buffer {
  const parts: Buffer[] = [HEADER];
  for (let start = 0; start < bytes.length; start += BLOCK_BYTES) {
    const plain = bytes.subarray(start, start + BLOCK_BYTES);
    const packed = compressBlock(plain);
    const isSmaller = packed.length < plain.length;
    const size = Buffer.alloc(4);
    size.writeUInt32LE(isSmaller ? packed.length : UNCOMPRESSED + plain.length);
    parts.push(size, isSmaller ? packed : plain);
  }
  return Buffer.concat([...parts, Buffer.alloc(4)]);
}

function compressBlock(block: Buffer): Buffer {
  const out = Buffer.allocUnsafe(block.length + Math.ceil(block.length / 255) + 16);
  const lastSeen = new Uint16Array(1 << HASH_BITS);
  let [written, anchor] = [0, 0];
  const extend = (length: number) => {
    if (length < EXTENDED) return;
    for (length -= EXTENDED; length >= 255; length -= 255) out[written++] = 255;
    out[written++] = length;
  };
  const literals = (end: number, matchCode: number) => {
    out[written++] = (Math.min(end - anchor, EXTENDED) << 4) | Math.min(matchCode, EXTENDED);
    extend(end - anchor);
    written += copy(block, anchor, out, written, end - anchor);
  };
  for (let at = 1; at < block.length - LAST_MATCH_DISTANCE;) {
    const word = block.readInt32LE(at);
    const slot = Math.imul(word, 0x9e3779b1) >>> (32 - HASH_BITS);
    const match = lastSeen[slot] ?? 0;
    lastSeen[slot] = at;
    if (block.readInt32LE(match) !== word) {
      // The steps grow while the data does not compress.
      at += 1 + ((at - anchor) >> 6);
      continue;
    }
    let length = MIN_MATCH;
    while (at + length < block.length - LAST_LITERALS && block[match + length] === block[at + length]) length++;
    literals(at, length - MIN_MATCH);
    written = out.writeUInt16LE(at - match, written);
    extend(length - MIN_MATCH);
    anchor = at += length;
  }
  literals(block.length, 0);
  return out.subarray(0, written);
}

export function decompressLz4(frame: Buffer, maxBytes: number): Buffer {
  const flags = frame.readUInt8(4);
  if (frame.readUInt32LE() !== MAGIC || flags >> 6 !== 1) throw new RangeError('not an LZ4 frame');
  if (flags & FLAG.dictionary) throw new RangeError('the LZ4 frame needs a dictionary');
  const out = new Output(Math.min(4 * frame.length, maxBytes), maxBytes);
  let at = HEADER.length + (flags & FLAG.contentSize ? 8 : 0);
  for (let size; (size = frame.readUInt32LE(at)) !== 0;) {
    const length = size % UNCOMPRESSED;
    const block = frame.subarray(at + 4, at + 4 + length);
    if (size >= UNCOMPRESSED) out.append(block, 0, length);
    else decompressBlock(block, out);
    at += 4 + length + (flags & FLAG.blockChecksum ? 4 : 0);
  }
  return out.bytes.subarray(0, out.length);
}

function decompressBlock(block: Buffer, out: Output): void {
  let at = 0;
  const extended = (length: number) => {
    for (let more = length === EXTENDED ? 255 : 0; more === 255; length += more) more = block.readUInt8(at++);
    return length;
  };
  while (at < block.length) {
    const token = block.readUInt8(at++);
    const literals = extended(token >> 4);
    out.append(block, at, literals);
    at += literals;
    if (at === block.length) return;
    const distance = block.readUInt16LE(at);
    at += 2;
    out.repeat(distance, extended(token & EXTENDED) + MIN_MATCH);
  }
}

/** One buffer for all blocks, because a match may refer to an earlier block. */
class Output {
  bytes: Buffer;
  length = 0;
  private readonly maxBytes: number;

  constructor(initialBytes: number, maxBytes: number) {
    this.maxBytes = maxBytes;
    this.bytes = Buffer.alloc(initialBytes);
  }

  append(source: Buffer, start: number, count: number): void {
    if (start + count > source.length) throw new RangeError('an LZ4 block is truncated');
    this.#reserve(count);
    this.length += copy(source, start, this.bytes, this.length, count);
  }

  repeat(distance: number, count: number): void {
    if (distance === 0 || distance > this.length) throw new RangeError('an LZ4 match lies outside the data');
    this.#reserve(count);
    const start = this.length - distance;
    // A match may overlap its own output, so each copy takes only what is already there.
    for (const end = this.length + count; this.length < end;) {
      this.length += copy(this.bytes, start, this.bytes, this.length, Math.min(this.length - start, end - this.length));
    }
  }

  #reserve(count: number): void {
    const needed = this.length + count;
    if (needed > this.maxBytes) throw new RangeError(`more than ${this.maxBytes} bytes after decompression`);
    if (needed > this.bytes.length) this.bytes = Buffer.concat([this.bytes], Math.min(2 * needed, this.maxBytes));
  }
}

/** For a few bytes, a loop is faster than `Buffer.copy`. */
function copy(source: Buffer, start: number, target: Buffer, at: number, count: number): number {
  if (count > 64) return source.copy(target, at, start, start + count);
  for (let index = 0; index < count; index++) target[at + index] = source[start + index] ?? 0;
  return count;
}

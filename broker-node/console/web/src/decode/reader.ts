// What the decoders of Protobuf and Avro share. They write JSON as text, so that no digit of a large number is lost.

/**
 * JSON, or an error that says what does not fit. Of bytes that were `cut`, it gives the beginning. It calls `ambiguous`
 * if the bytes have a second meaning.
 */
export type Decode = (bytes: Uint8Array, cut?: boolean, ambiguous?: (note: string) => void) => string;

export const DEEPEST = 100;

export function fail(why: string): never {
  throw new Error(why);
}

/** JSON has no words for NaN and infinity. */
export const numberText = (value: number) => (Number.isFinite(value) ? String(value) : `"${value}"`);

/** The fewest digits that give this float again. */
export const floatText = (value: number) =>
  numberText(
    [6, 7, 8, 9].map((digits) => Number(value.toPrecision(digits))).find((short) => Math.fround(short) === value) ??
      value,
  );

export const zigzag = (value: bigint) => (value >> 1n) ^ -(value & 1n);
export const viewOf = (bytes: Uint8Array) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

export class Reader {
  private at = 0;
  private readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  left(): number {
    return this.bytes.length - this.at;
  }

  take(count: number): Uint8Array {
    if (!(count >= 0 && count <= this.left())) fail("the bytes end inside a field");
    this.at += count;
    return this.bytes.subarray(this.at - count, this.at);
  }

  varint(): bigint {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.bytes[this.at++] ?? fail("the bytes end inside a number");
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asUintN(64, value);
    }
    return fail("a number has more than 64 bits");
  }
}

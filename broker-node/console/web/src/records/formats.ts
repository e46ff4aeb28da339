// The formats of `--key-format` and `--value-format`. Numbers and UUIDs have the bytes of the Java `Serdes`.
import { viewOf } from "../decode/reader.ts";
import { fromBase64, fromHex, hex, readable, toBase64 } from "./bytes.ts";

export interface Format {
  name: string;
  /** Describes the valid input, to follow the word "write". */
  syntax: string;
  /** The required number of bytes, if any. */
  length?: number;
  /** Null if the text is not in this format. */
  parse: (text: string) => Uint8Array | null;
  print: (bytes: Uint8Array) => string;
}

function integer(name: string, length: number): Format {
  const bits = 8 * length;
  const limit = 1n << BigInt(bits - 1);
  return {
    name,
    length,
    syntax: `an integer from ${-limit} to ${limit - 1n}`,
    parse: (text) => {
      const value = /^[+-]?\d+$/.test(text.trim()) ? BigInt(text) : limit;
      if (value < -limit || value >= limit) return null;
      return fromHex(
        BigInt.asUintN(bits, value)
          .toString(16)
          .padStart(2 * length, "0"),
      );
    },
    print: (bytes) => String(length === 4 ? viewOf(bytes).getInt32(0) : viewOf(bytes).getBigInt64(0)),
  };
}

function parseBase64(text: string) {
  try {
    return fromBase64(text);
  } catch {
    return null;
  }
}

export const FORMATS = {
  text: {
    name: "text",
    syntax: "any text",
    parse: (text) => new TextEncoder().encode(text),
    print: (bytes) => new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes),
  },
  int: integer("int", 4),
  long: integer("long", 8),
  uuid: {
    name: "UUID",
    length: 16,
    syntax: "a UUID such as `123e4567-e89b-12d3-a456-426614174000`",
    parse: (text) =>
      /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text.trim()) ? fromHex(text.replaceAll("-", "")) : null,
    print: (bytes) =>
      hex(bytes)
        .replaceAll(" ", "")
        .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"),
  },
  hex: { name: "hex", syntax: "two digits for each byte, as in `00 ff 1a`", parse: fromHex, print: hex },
  base64: { name: "Base64", syntax: "standard Base64, such as `AP8a`", parse: parseBase64, print: toBase64 },
} satisfies Record<string, Format>;

const BY_ID = new Map<string, Format>(Object.entries(FORMATS));

export const formatOf = (id: string) => BY_ID.get(id);
export const FORMAT_NAMES = Object.fromEntries([...BY_ID].map(([id, { name }]) => [id, name]));
export const fits = ({ length }: Format, bytes: Uint8Array) => length === undefined || length === bytes.length;

/** Recognizes binary data that is probably a number (it starts with a sign byte) or a UUID (it has version bits). */
export function guessFormat(bytes: Uint8Array): Format | undefined {
  if (![4, 8, 16].includes(bytes.length) || readable(bytes) !== null) return undefined;
  if (bytes.length === 16) return /^.{14}[1-8].{4}[89ab]/.test(FORMATS.uuid.print(bytes)) ? FORMATS.uuid : undefined;
  if (bytes[0] !== 0 && bytes[0] !== 0xff) return undefined;
  return bytes.length === 4 ? FORMATS.int : FORMATS.long;
}

/** The keys, in Base64, that a text can mean. Without a format, `42` is a text, an int and a long. */
export const keysFor = (text: string, format?: Format) =>
  (format ? [format] : [FORMATS.text, FORMATS.int, FORMATS.long, FORMATS.uuid])
    .map((each) => each.parse(text))
    .flatMap((bytes) => (bytes ? [toBase64(bytes)] : []));

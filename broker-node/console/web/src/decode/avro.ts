// Avro's binary encoding as JSON.
import { exactTime } from "../core/format.ts";
import { toBase64, utf8 } from "../records/bytes.ts";
import { type AvroType, fingerprint, parseAvro } from "./avro-schema.ts";
import { DEEPEST, type Decode, fail, floatText, numberText, Reader, viewOf, zigzag } from "./reader.ts";

/** A few bytes can claim any number of nulls. */
const MOST_PARTS_PER_BYTE = 100;
const LONGEST_DECIMAL = 64;
/** `AvroSerde` ends a value with a checksum of its schema's logical types, if there are any. */
const CHECKSUM_BYTES = 4;

function integerText(value: bigint, { logicalType }: AvroType): string {
  if (logicalType === "date") return `"${exactTime(`${value * 86_400_000n}`).replace(/T.*/, "")}"`;
  if (logicalType === "timestamp-millis") return `"${exactTime(`${value}`)}"`;
  if (logicalType !== "timestamp-micros" || value < 0n) return `${value}`;
  return `"${exactTime(`${value / 1000n}`).replace("Z", `${String(value % 1000n).padStart(3, "0")}Z`)}"`;
}

function bytesText(bytes: Uint8Array, { logicalType, scale = 0 }: AvroType): string {
  if (logicalType !== "decimal" || bytes.length > LONGEST_DECIMAL) return `"${toBase64(bytes)}"`;
  const value = BigInt.asIntN(
    8 * bytes.length,
    bytes.reduce((all, byte) => (all << 8n) | BigInt(byte), 0n),
  );
  const digits = `${value < 0n ? -value : value}`.padStart(scale + 1, "0");
  return (value < 0n ? "-" : "") + (scale ? `${digits.slice(0, -scale)}.${digits.slice(-scale)}` : digits);
}

/** Reads one value. */
class Decoding {
  private readonly json: string[] = [];
  private readonly reader: Reader;
  private readonly mostParts: number;

  constructor(bytes: Uint8Array) {
    this.reader = new Reader(bytes);
    this.mostParts = Math.min(4_000_000, MOST_PARTS_PER_BYTE * (bytes.length + 10));
  }

  whole(type: AvroType, cut = false, trailerBytes = 0): string {
    try {
      this.value(type, 0);
    } catch (thrown) {
      if (cut) return `${this.json.join("")}…`;
      throw thrown;
    }
    const left = this.reader.left();
    return left && left !== trailerBytes ? fail("bytes are left after the last field") : this.json.join("");
  }

  private count = () => Number(zigzag(this.reader.varint()));
  private text = () => JSON.stringify(utf8(this.reader.take(this.count())) ?? fail("a string is not UTF-8"));

  private value(type: AvroType, depth: number) {
    if (depth > DEEPEST || this.json.length > this.mostParts) fail("it has too many parts");
    if (type.kind === "union") this.value(type.parts[this.count()] ?? fail("a union has no such branch"), depth + 1);
    else if (type.kind === "record") this.record(type, depth + 1);
    else if (type.parts[0]) this.blocks(type.parts[0], type.kind === "map", depth + 1);
    else this.json.push(this.scalar(type));
  }

  private record({ parts, labels }: AvroType, depth: number) {
    this.json.push("{");
    for (const [index, part] of parts.entries()) {
      this.json.push(`${index ? "," : ""}${JSON.stringify(labels[index])}:`);
      this.value(part, depth);
    }
    this.json.push("}");
  }

  private blocks(item: AvroType, keyed: boolean, depth: number) {
    const begun = this.json.push(keyed ? "{" : "[");
    for (let count = this.count(); count; count = this.count()) {
      // A negative count is followed by the size of its block.
      if (count < 0) this.count();
      for (let index = 0; index < Math.abs(count); index++) {
        this.json.push((this.json.length > begun ? "," : "") + (keyed ? `${this.text()}:` : ""));
        this.value(item, depth);
      }
    }
    this.json.push(keyed ? "}" : "]");
  }

  private scalar(type: AvroType): string {
    switch (type.kind) {
      case "null":
        return "null";
      case "boolean":
        return ["false", "true"][Number(this.reader.varint())] ?? fail("a boolean is neither 0 nor 1");
      case "float":
        return floatText(viewOf(this.reader.take(4)).getFloat32(0, true));
      case "double":
        return numberText(viewOf(this.reader.take(8)).getFloat64(0, true));
      case "string":
        return this.text();
      case "bytes":
      case "fixed":
        return bytesText(this.reader.take(type.size ?? this.count()), type);
      case "enum":
        return JSON.stringify(type.labels[this.count()] ?? fail("an enum has no such symbol"));
      default:
        return integerText(zigzag(this.reader.varint()), type);
    }
  }
}

/** Whether they begin as Avro's single-object encoding, which `AvroSerde` writes. */
export const isSingleObject = (bytes: Uint8Array) => bytes.length >= 10 && bytes[0] === 0xc3 && bytes[1] === 1;

/** A single object is read by the schema with its fingerprint; other bytes by the last schema. */
export function avroDecoder(text: string): Decode {
  const schemas = parseAvro(text);
  const last = schemas.at(-1) ?? fail("the schema is empty");
  const byPrint = new Map(schemas.flatMap((each) => [each, ...each.parts]).map((each) => [fingerprint(each), each]));
  return (bytes, cut) => {
    if (isSingleObject(bytes)) {
      const writer = byPrint.get(viewOf(bytes).getBigUint64(2, true)) ?? fail("the writer schema is unknown; add it");
      return new Decoding(bytes.subarray(10)).whole(writer, cut, CHECKSUM_BYTES);
    }
    // Confluent's serializer puts a zero and the schema's id first, but a bare value may begin with a zero too.
    try {
      if (bytes.length > 5 && bytes[0] === 0 && bytes[1] === 0) return new Decoding(bytes.subarray(5)).whole(last, cut);
    } catch {}
    return new Decoding(bytes).whole(last, cut);
  };
}

/** Decodes the data after a schema id. */
export function registeredAvro(text: string, imports: string[]): Decode {
  const type = parseAvro([...imports, text].join("\n")).at(-1) ?? fail("the schema is empty");
  // Confluent's serializers write a top-level `bytes` without its length.
  return (bytes, cut) => (type.kind === "bytes" ? bytesText(bytes, type) : new Decoding(bytes).whole(type, cut));
}

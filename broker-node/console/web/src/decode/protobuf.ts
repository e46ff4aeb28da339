// Protobuf's binary format as JSON: by names where the schema has the field, else by numbers.
import { exactTime } from "../core/format.ts";
import { readable, toBase64, utf8 } from "../records/bytes.ts";
import { findType, type ProtoField, type ProtoType, type ProtoTypes, parseProto } from "./proto-file.ts";
import { DEEPEST, type Decode, fail, floatText, numberText, Reader, viewOf, zigzag } from "./reader.ts";

const [VARINT, FIXED_64, SIZED, FIXED_32] = [0, 1, 2, 5];
const NO_BYTES = new Uint8Array();
const ZEROS = new Uint8Array(8);
/** Default values can make a small record very large. */
const MAX_JSON_CHARACTERS = 1 << 26;

/** A field as it is on the wire. */
interface Item {
  wire: number;
  number: bigint;
  bytes: Uint8Array;
}

type Scalar = [wire: number, write: (item: Item) => string];

const SCALARS = new Map<string, Scalar>(
  Object.entries<Scalar>({
    bool: [VARINT, ({ number }) => `${number !== 0n}`],
    int32: [VARINT, ({ number }) => `${BigInt.asIntN(32, number)}`],
    int64: [VARINT, ({ number }) => `${BigInt.asIntN(64, number)}`],
    uint32: [VARINT, ({ number }) => `${number}`],
    uint64: [VARINT, ({ number }) => `${number}`],
    sint32: [VARINT, ({ number }) => `${zigzag(number)}`],
    sint64: [VARINT, ({ number }) => `${zigzag(number)}`],
    fixed32: [FIXED_32, ({ bytes }) => `${viewOf(bytes).getUint32(0, true)}`],
    sfixed32: [FIXED_32, ({ bytes }) => `${viewOf(bytes).getInt32(0, true)}`],
    float: [FIXED_32, ({ bytes }) => floatText(viewOf(bytes).getFloat32(0, true))],
    fixed64: [FIXED_64, ({ bytes }) => `${viewOf(bytes).getBigUint64(0, true)}`],
    sfixed64: [FIXED_64, ({ bytes }) => `${viewOf(bytes).getBigInt64(0, true)}`],
    double: [FIXED_64, ({ bytes }) => numberText(viewOf(bytes).getFloat64(0, true))],
    string: [SIZED, ({ bytes }) => JSON.stringify(utf8(bytes) ?? fail("a string is not UTF-8"))],
    bytes: [SIZED, ({ bytes }) => `"${toBase64(bytes)}"`],
    "google.protobuf.Timestamp": [SIZED, ({ bytes }) => timestamp(bytes)],
  }),
);

function timestamp(bytes: Uint8Array): string {
  const part = (number: number) => BigInt.asIntN(64, itemsOf(bytes).get(number)?.at(-1)?.number ?? 0n);
  const fraction = `.${String(part(2)).padStart(9, "0")}`.replace(/\.?(000)+$/, "");
  return `"${exactTime(`${part(1) * 1000n}`).replace(".000", fraction)}"`;
}

function itemOf(reader: Reader, wire: number): Item {
  if (wire === VARINT) return { wire, number: reader.varint(), bytes: NO_BYTES };
  const length = wire === SIZED ? Number(reader.varint()) : { [FIXED_32]: 4, [FIXED_64]: 8 }[wire];
  return { wire, number: 0n, bytes: reader.take(length ?? fail(`a field has the wire type ${wire}`)) };
}

function itemsOf(bytes: Uint8Array, cut = false): Map<number, Item[]> {
  const reader = new Reader(bytes);
  const fields = new Map<number, Item[]>();
  try {
    while (reader.left()) {
      const tag = Number(reader.varint());
      if (tag < 8 || tag >= 2 ** 32) fail("a field has no valid number");
      const items = fields.get(tag >>> 3) ?? [];
      items.push(itemOf(reader, tag & 7));
      fields.set(tag >>> 3, items);
    }
  } catch (thrown) {
    if (!cut || fields.size === 0) throw thrown;
  }
  return fields;
}

/** Text, a message and bytes look alike on the wire, and so do integers and floats of one width. */
function guessed({ wire, number, bytes }: Item, depth: number): string {
  if (wire === VARINT) return `${BigInt.asIntN(64, number)}`;
  if (wire === FIXED_32)
    return `{"fixed32":${viewOf(bytes).getUint32(0, true)},"float":${floatText(viewOf(bytes).getFloat32(0, true))}}`;
  if (wire === FIXED_64)
    return `{"fixed64":${viewOf(bytes).getBigUint64(0, true)},"double":${numberText(viewOf(bytes).getFloat64(0, true))}}`;
  const text = readable(bytes);
  // A line break is also the tag of a first field that is text.
  if (text !== null && !text.startsWith("\n")) return JSON.stringify(text);
  try {
    return message(new Map(), undefined, itemsOf(bytes), depth + 1);
  } catch {
    return JSON.stringify(text ?? toBase64(bytes));
  }
}

function scalarOf(types: ProtoTypes, owner: ProtoType, field: ProtoField, depth: number): Scalar | undefined {
  const known = SCALARS.get(field.type.replace(/^\./, ""));
  const type = findType(types, owner.name, field.type);
  if (known || !type) return known;
  if (type.kind !== "enum")
    return [SIZED, ({ bytes }) => message(types, type, withDefaults(types, type, itemsOf(bytes)), depth + 1)];
  const constant = (number: number) => JSON.stringify(type.fields.get(number)?.name ?? number);
  return [VARINT, ({ number }) => constant(Number(BigInt.asIntN(32, number)))];
}

function unpacked(item: Item, wire: number, field: ProtoField): Item[] {
  if (item.wire === wire) return [item];
  if (item.wire !== SIZED || !field.repeated) fail(`the field ${field.name} is not of type ${field.type}`);
  const reader = new Reader(item.bytes);
  const items = [];
  while (reader.left()) items.push(itemOf(reader, wire));
  return items;
}

/** Adds the fields that a writer omits at their default value. In a record that is cut, they may yet follow. */
function withDefaults(types: ProtoTypes, type: ProtoType, stored: Map<number, Item[]>, cut = false) {
  if (cut) return stored;
  const fields = [...stored];
  for (const [number, field] of type.fields) {
    if (!field.implicit || stored.has(number)) continue;
    const isEnum = findType(types, type.name, field.type)?.kind === "enum";
    const wire = isEnum ? VARINT : field.type.includes(".") ? undefined : SCALARS.get(field.type)?.[0];
    if (wire !== undefined) fields.push([number, [{ wire, number: 0n, bytes: wire === SIZED ? NO_BYTES : ZEROS }]]);
  }
  return new Map(fields.sort(([a], [b]) => a - b));
}

function message(types: ProtoTypes, type: ProtoType | undefined, fields: Map<number, Item[]>, depth: number): string {
  if (depth > DEEPEST) fail("the messages are nested too deeply");
  let characters = 0;
  const counted = (json: string) => {
    characters += json.length;
    return characters > MAX_JSON_CHARACTERS ? fail("the message is too large") : json;
  };
  const members = [...fields].map(([number, items]) => {
    const field = type?.fields.get(number);
    const scalar = type && field && scalarOf(types, type, field, depth);
    const values =
      field && scalar
        ? items.flatMap((item) => unpacked(item, scalar[0], field)).map((item) => counted(scalar[1](item)))
        : items.map((item) => guessed(item, depth));
    return `${JSON.stringify(field?.name ?? `${number}`)}:${field?.repeated || values.length > 1 ? `[${values}]` : values}`;
  });
  return `{${members}}`;
}

/** Without what Confluent's serializer puts first: a zero, the schema's id and the path of the message. */
function unframed(bytes: Uint8Array): Uint8Array {
  if (bytes[0] !== 0) return bytes;
  const reader = new Reader(bytes);
  reader.take(5);
  for (let steps = zigzag(reader.varint()); steps > 0n; steps--) reader.varint();
  return reader.take(reader.left());
}

export const protobufByNumbers: Decode = (bytes) => message(new Map(), undefined, itemsOf(unframed(bytes)), 0);

/** For the message of that name, or else the first. */
export function protobufDecoder(schema: string, name: string): Decode {
  const types = parseProto(schema);
  const messages = [...types.values()].filter(({ kind }) => kind === "message");
  const type =
    messages.find((each) => !name || each.name === name) ??
    messages.find((each) => each.name.endsWith(`.${name}`)) ??
    fail(`the schema has no message ${name}`);
  return (bytes, cut) => message(types, type, withDefaults(types, type, itemsOf(unframed(bytes), cut), cut), 0);
}

/** Reads message indexes: a count, then the position of a message at each level of nesting. */
function indexed(file: ProtoTypes, counted: string[], next: () => number): ProtoType {
  const child = (parent: ProtoType | undefined, index: number) =>
    [...file.values()].filter(
      ({ kind, name }) => counted.includes(kind) && file.get(name.replace(/\.?[^.]*$/, "")) === parent,
    )[index] ?? fail("the schema has no message at the record's index");
  const count = next();
  if (count < 0) fail("the message indexes are invalid");
  let type = child(undefined, count ? next() : 0);
  for (let level = 1; level < count; level++) type = child(type, next());
  return type.kind === "message" ? type : fail("the schema has no message at the record's index");
}

/** Confluent's clients write zigzag indexes, its old Python client plain ones, and KafkaJS's client none. */
const INDEX_ENCODINGS: ((reader: Reader) => bigint)[] = [
  (reader) => zigzag(reader.varint()),
  (reader) => reader.varint(),
  () => 0n,
];

/** Indexes count what the text declares, but some writers skip all map entries, and some count all. */
const COUNTED_KINDS = [["message", "entry"], ["message"], ["message", "entry", "map"]];

interface Meaning {
  name: string;
  json: string;
  hasUnknownFields: boolean;
}

/** Follows the rule of `thalweg consume`. The first meaning remains possible even with unknown fields. */
function choose(meanings: Meaning[], mixedWriters: boolean, ambiguous?: (note: string) => void): string | undefined {
  const exact = meanings.filter(({ hasUnknownFields }) => !hasUnknownFields);
  const [best, other] = new Set(exact.length ? [...exact, meanings[0]] : meanings);
  if (best && other && mixedWriters && exact.length !== 1) {
    ambiguous?.(`ambiguous: it is ${best.name} if its writer counted map entries, and otherwise ${other.name}`);
    return `{"@ambiguous":{"${best.name}":${best.json},"${other.name}":${other.json}}}`;
  }
  if (best && other)
    ambiguous?.(
      `shown as ${best.name}, but ambiguous: if its writer counted map entries differently, it is ${other.name}`,
    );
  return best?.json;
}

/** Decodes the data after a schema id. */
export function registeredProtobuf(text: string, imports: string[], mixedWriters = false): Decode {
  const file = parseProto(text);
  const types = new Map([...imports.map(parseProto), file].flatMap((each) => [...each]));
  return (bytes, cut, ambiguous) => {
    let failure: unknown;
    for (const encoding of INDEX_ENCODINGS) {
      const meanings: Meaning[] = [];
      for (const counted of COUNTED_KINDS) {
        try {
          const reader = new Reader(bytes);
          const type = indexed(file, counted, () => Number(encoding(reader)));
          if (meanings.some(({ name }) => name === type.name)) continue;
          const items = itemsOf(reader.take(reader.left()), cut);
          const hasUnknownFields = [...items.keys()].some((number) => !type.fields.has(number));
          meanings.push({
            name: type.name,
            json: message(types, type, withDefaults(types, type, items, cut), 0),
            hasUnknownFields,
          });
        } catch (thrown) {
          failure ??= thrown;
        }
      }
      const json = choose(meanings, mixedWriters, ambiguous);
      if (json) return json;
    }
    throw failure;
  };
}

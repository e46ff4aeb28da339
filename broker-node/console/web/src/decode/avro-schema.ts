// Avro schemas with their names resolved, and their fingerprints.
import { fail } from "./reader.ts";

export interface AvroType {
  kind: string;
  /** With its namespace; only records, enums and fixed have one. */
  name?: string;
  /** The fields of a record, the branches of a union, or the one type inside an array or a map. */
  parts: AvroType[];
  /** The names of the fields, or the symbols of an enum. */
  labels: string[];
  size?: number;
  logicalType?: string;
  scale?: number;
}

type Written = string | Written[] | Definition;

interface Definition extends Pick<AvroType, "name" | "size" | "logicalType" | "scale"> {
  type: Written;
  namespace?: string;
  fields?: { name: string; type: Written }[];
  symbols?: string[];
  items?: Written;
  values?: Written;
}

const PRIMITIVE = /^(null|boolean|int|long|float|double|bytes|string)$/;
const POLYNOMIAL = 0xc15d213aa4d7a795n;

const fullName = (name: string, space: string) => (space && !name.includes(".") ? `${space}.${name}` : name);

function resolve(written: Written | undefined, space: string, named: Map<string, AvroType>): AvroType {
  if (!written) return fail("a type is missing in the schema");
  if (typeof written === "string") {
    if (PRIMITIVE.test(written)) return { kind: written, parts: [], labels: [] };
    return (
      named.get(fullName(written, space)) ??
      named.get(written) ??
      fail(`the schema uses ${written} before it defines it`)
    );
  }
  if (Array.isArray(written))
    return { kind: "union", parts: written.map((each) => resolve(each, space, named)), labels: [] };
  const { type: kind, fields = [], size, logicalType, scale } = written;
  if (kind === "array" || kind === "map")
    return { kind, parts: [resolve(written.items ?? written.values, space, named)], labels: [] };
  if (kind !== "record" && kind !== "enum" && kind !== "fixed") {
    const inner = resolve(kind, space, named);
    return inner.name ? inner : { ...inner, logicalType, scale };
  }
  const name = fullName(written.name ?? fail(`a ${kind} has no name`), written.namespace ?? space);
  const labels = written.symbols ?? fields.map((field) => field.name);
  const type: AvroType = { kind, name, parts: [], labels, size, logicalType, scale };
  named.set(name, type);
  type.parts = fields.map((field) => resolve(field.type, name.replace(/\.?[^.]*$/, ""), named));
  return type;
}

/** Schemas that follow each other. Each may use the names of those before it, or define them anew. */
export function parseAvro(text: string): AvroType[] {
  const named = new Map<string, AvroType>();
  const schemas: AvroType[] = [];
  let depth = 0;
  let from = 0;
  for (const { 0: token, index } of text.matchAll(/"(?:[^"\\]|\\.)*"|[{}[\]]/g)) {
    if (token === "{" || token === "[") depth++;
    if (token === "}" || token === "]") depth--;
    if (depth > 0) continue;
    schemas.push(resolve(JSON.parse(text.slice(from, index + token.length)), "", named));
    from = index + token.length;
  }
  return text.slice(from).trim() ? fail("the schema ends too early") : schemas;
}

/** The specification's Parsing Canonical Form. */
function canonical({ kind: type, name, parts, labels, size }: AvroType, seen: Set<string>): unknown {
  if (name && seen.has(name)) return name;
  if (name) seen.add(name);
  const inner = parts.map((part) => canonical(part, seen));
  if (type === "record") return { name, type, fields: labels.map((name, index) => ({ name, type: inner[index] })) };
  if (type === "enum") return { name, type, symbols: labels };
  if (type === "fixed") return { name, type, size };
  if (type === "array") return { type, items: inner[0] };
  if (type === "map") return { type, values: inner[0] };
  return type === "union" ? inner : type;
}

/** CRC-64-AVRO. */
export function fingerprint(type: AvroType): bigint {
  let print = POLYNOMIAL;
  for (const byte of new TextEncoder().encode(JSON.stringify(canonical(type, new Set())))) {
    print ^= BigInt(byte);
    for (let bit = 0; bit < 8; bit++) print = (print >> 1n) ^ (print & 1n ? POLYNOMIAL : 0n);
  }
  return print;
}

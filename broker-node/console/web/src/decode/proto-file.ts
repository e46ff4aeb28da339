// The messages and enums of .proto files, as far as reading records needs them. Several files may follow each other.
import { fail } from "./reader.ts";

export interface ProtoField {
  name: string;
  type: string;
  repeated: boolean;
  /** Without presence: if it is a scalar or an enum, a writer omits its default value. */
  implicit: boolean;
}

export interface ProtoType {
  /** With its package. */
  name: string;
  /** An `entry` is a message with the option `map_entry`; a `map` field declares no message. */
  kind: "message" | "enum" | "map" | "entry";
  /** By number; the constants of an enum too. */
  fields: Map<number, ProtoField>;
}

export type ProtoTypes = Map<string, ProtoType>;

const TOKEN = /\/\/.*|\/\*[\s\S]*?\*\/|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|-?[\w.]+|\S/g;
const SKIPPED = [";", "import", "option", "reserved", "extensions", "extend", "service"];

const within = (scope: string, name: string) => (scope ? `${scope}.${name}` : name);

/** From the innermost scope outwards, as protoc looks. */
export function findType(types: ProtoTypes, scope: string, name: string): ProtoType | undefined {
  if (name.startsWith(".")) return types.get(name.slice(1));
  return types.get(within(scope, name)) ?? (scope ? findType(types, scope.replace(/\.?[^.]*$/, ""), name) : undefined);
}

export const parseProto = (text: string): ProtoTypes => new Parser(text).files();

class Parser {
  private readonly types: ProtoTypes = new Map();
  /** The next one last. */
  private readonly tokens: string[];
  /** Whether the fields of the current file lack presence by default. */
  private implicit = false;

  constructor(text: string) {
    this.tokens = (text.match(TOKEN) ?? []).filter((token) => !/^\/[/*]/.test(token)).reverse();
  }

  files(): ProtoTypes {
    let scope = "";
    while (this.tokens.length) {
      const word = this.next();
      if (word === "package") scope = this.next();
      else if (word === "message" || word === "enum") this.define(word, scope);
      else if (word === "syntax" || word === "edition") {
        scope = "";
        this.implicit = /^.proto3.$/.test(this.tokens.at(-2) ?? "");
        this.skip(word);
      } else if (word === "option") this.implicit = this.skip(word) ?? this.implicit;
      else if (SKIPPED.includes(word)) this.skip(word);
      else fail(`\`${word}\` is unexpected in a .proto file`);
    }
    return this.types;
  }

  private next(expected?: string): string {
    const token = this.tokens.pop() ?? fail("the schema ends too early");
    return expected && token !== expected ? fail(`expected \`${expected}\`, but found \`${token}\``) : token;
  }

  /** To the end of the statement or block that begins so. Returns whether its options make presence implicit. */
  private skip(first: string): boolean | undefined {
    let depth = 0;
    let implicit: boolean | undefined;
    for (let token = first; ; token = this.next()) {
      if (token === "{" || token === "[") depth++;
      if (token === "}" || token === "]") depth--;
      if (/^(features\.)?field_presence$/.test(token)) implicit = this.tokens.at(-2) === "IMPLICIT";
      if (depth === 0 && (token === ";" || token === "}")) return implicit;
    }
  }

  private add(kind: ProtoType["kind"], name: string): ProtoType {
    const type = { name, kind, fields: new Map() };
    this.types.set(name, type);
    return type;
  }

  private define(kind: ProtoType["kind"], scope: string) {
    this.body(this.add(kind, within(scope, this.next())));
  }

  private body(type: ProtoType, implicit = this.implicit) {
    this.next("{");
    for (let word = this.next(); word !== "}"; word = this.next()) {
      if (word === "option" && this.tokens.at(-1) === "map_entry" && this.tokens.at(-3) === "true") type.kind = "entry";
      if (SKIPPED.includes(word)) this.skip(word);
      else if (type.kind === "enum") this.field(type, { type: "", repeated: false, implicit: false }, word);
      else if (word === "message" || word === "enum") this.define(word, type.name);
      else if (word === "map") this.map(type);
      else if (word === "oneof") {
        this.next();
        this.body(type, false);
      } else if (/^(repeated|optional|required)$/.test(word)) {
        this.field(type, { type: this.next(), repeated: word === "repeated", implicit: false });
      } else this.field(type, { type: word, repeated: false, implicit });
    }
  }

  /** On the wire, a map is a list of messages with a key and a value. */
  private map(owner: ProtoType) {
    const entry = this.add("map", within(owner.name, `map-${owner.fields.size}`));
    this.next("<");
    entry.fields.set(1, { name: "key", type: this.next(), repeated: false, implicit: true });
    this.next(",");
    entry.fields.set(2, { name: "value", type: this.next(), repeated: false, implicit: true });
    this.next(">");
    this.field(owner, { type: `.${entry.name}`, repeated: true, implicit: false });
  }

  private field(owner: ProtoType, field: Omit<ProtoField, "name">, name = this.next()) {
    this.next("=");
    const number = Number(this.next());
    if (!Number.isInteger(number)) fail(`\`${name}\` has no number`);
    const implicit = this.skip(this.next()) ?? field.implicit;
    if (!owner.fields.has(number)) owner.fields.set(number, { ...field, name, implicit });
  }
}

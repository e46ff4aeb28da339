// Records with registered schemas, and the differences between versions.
import assert from "node:assert/strict";
import { test } from "node:test";
import { registeredSchema } from "../src/decode/registered.ts";
import { diff } from "../src/schemas/text.ts";

const version = (type: string, text: string) => ({
  subject: "",
  version: 1,
  id: 1,
  deleted: false,
  guid: "",
  countingWriters: false,
  schema: { type, text, references: [] },
});

function decoder(type: string, text: string, ...imports: string[]) {
  const dependencies = imports.map((each) => version(type, each));
  const { decode } = registeredSchema(1, { version: version(type, text), dependencies, mixedWriters: false });
  return (hex: string, ambiguous: (note: string) => void = assert.fail) =>
    decode(Buffer.from(`0000000001${hex}`, "hex"), false, ambiguous);
}

test("message indexes select a message of the schema itself, in each client's encoding", () => {
  const decode = decoder(
    "PROTOBUF",
    "package p; enum E { X = 0; } message A { int32 a = 1; } message B { map<string, int32> m = 1; message C { q.M c = 1; } }",
    "package q; message M { int32 units = 1; }",
  );
  assert.equal(decode("000807"), '{"a":7}');
  assert.equal(decode("0807"), '{"a":7}');
  assert.equal(decode("0402000a020807"), '{"c":{"units":7}}');
  assert.equal(decode("0201000a020807"), '{"c":{"units":7}}');
  assert.throws(() => decode("02080807"), /no message/);
});

test("an index that depends on how map entries count is reported", () => {
  const rest = "message Credit { int32 credit = 1; } message Debit { int32 debit = 1; } }";
  for (const [map, expected] of [
    ["message MEntry { option map_entry = true; int32 key = 1; }", /as E.Credit, .* is E.Debit/],
    ["map<int32, int32> m = 1;", /as E.Debit, .* is E.Credit/],
  ] as const) {
    const decode = decoder("PROTOBUF", `message E { ${map} ${rest}`);
    const notes: string[] = [];
    decode("0400020805", (note) => notes.push(note));
    assert.match(notes.join(), expected);
    assert.equal(decode("0400000805"), '{"credit":5}');
    assert.equal(decode("0400040805"), '{"debit":5}');
  }
});

test("both messages are shown if the schema had both kinds of writers", () => {
  const text =
    "message E { message MEntry { option map_entry = true; } message A { int32 a = 1; } message B { int32 b = 1; } }";
  const { decode } = registeredSchema(1, { version: version("PROTOBUF", text), dependencies: [], mixedWriters: true });
  assert.equal(decode(Buffer.from("00000000010400020805", "hex")), '{"@ambiguous":{"E.A":{"a":5},"E.B":{"b":5}}}');
  assert.equal(decode(Buffer.from("00000000010400040805", "hex")), '{"b":5}');
});

test("Avro uses its references, and JSON must be JSON", () => {
  const decode = decoder("AVRO", '{"type":"array","items":"E"}', '{"type":"enum","name":"E","symbols":["A","B"]}');
  assert.equal(decode("020200"), '["B"]');
  assert.equal(decoder("AVRO", '"bytes"')("00ff"), '"AP8="');
  assert.equal(decoder("JSON", "{}")("7b7d"), "{}");
  assert.throws(() => decoder("JSON", "{}")("7b"));
});

test("a diff is minimal, and contains both texts even if they are huge", () => {
  assert.equal(
    diff([..."abcde"], [..."axcdye"])
      .flat()
      .join(""),
    " a-b+x c d+y e",
  );
  assert.equal(
    diff([..."aa"], [..."aaa"])
      .flat()
      .join(""),
    " a a+a",
  );
  const numbers = (step: number) => Array.from({ length: 50_000 }, (_, index) => `${index * step}`);
  const lines = diff(numbers(2), numbers(3));
  const without = (omitted: string) => lines.filter(([sign]) => sign !== omitted).map(([, text]) => text);
  assert.deepEqual([without("+"), without("-")], [numbers(2), numbers(3)]);
});

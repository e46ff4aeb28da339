// The decoders, on bytes that other libraries wrote.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import protobuf from "protobufjs";
import { avroDecoder } from "../src/decode/avro.ts";
import { parseProto } from "../src/decode/proto-file.ts";
import { protobufByNumbers, protobufDecoder } from "../src/decode/protobuf.ts";
import type { FoundRecord } from "../src/protos.d.ts";
import { fieldMatch } from "../src/records/match.ts";
import { AVRO_BASE64, AVRO_SCHEMA } from "./support/avro.ts";

const AVRO = Buffer.from(AVRO_BASE64, "base64");
const AVRO_JSON =
  '{"id":9223372036854775807,"city":"Zürich","state":"PAID","total":-0.05,"at":"2026-01-01T00:00:00.000007Z",' +
  '"weights":{"a":[0.1,2]},"gift":true,"before":null}';
const PROTO = `syntax = "proto3"; package shop; import "google/protobuf/timestamp.proto";
  message Item { string sku = 1; } // message Commented {
  message Order {
    enum State { PLACED = 0; LOST = -1; }
    uint64 id = 1 [(rule) = { least: 1 }];
    repeated sint32 steps = 2;
    repeated Item items = 3;
    map<string, State> states = 4;
    oneof price { float total = 5; bytes voucher = 6; }
    google.protobuf.Timestamp at = 7;
    reserved 8 to 9;
  }`;
const root = protobuf.Root.fromJSON(protobuf.common.get("google/protobuf/timestamp.proto") ?? {});
const order = protobuf.parse(PROTO, root).root.lookupType("Order");
const ORDER = order
  .encode(
    order.fromObject({
      id: "18446744073709551615",
      steps: [-1, 300],
      items: [{ sku: "ü" }],
      states: { a: -1 },
      total: 0.1,
      at: { seconds: 60, nanos: 7000 },
    }),
  )
  .finish();
const ORDER_JSON =
  '{"id":18446744073709551615,"steps":[-1,300],"items":[{"sku":"ü"}],"states":[{"key":"a","value":"LOST"}],' +
  '"total":0.1,"at":"1970-01-01T00:01:00.000007Z"}';

test("Protobuf is read by its schema, bare or framed, and fields that it lacks by their numbers", () => {
  const decode = protobufDecoder(PROTO, "Order");

  assert.equal(decode(ORDER), ORDER_JSON);
  assert.equal(decode(Uint8Array.of(0, 0, 0, 0, 9, 2, 2, ...ORDER)), ORDER_JSON);
  assert.equal(decode(Uint8Array.of(8, 1, 80, 2)), '{"id":1,"10":2}');
  assert.match(protobufByNumbers(ORDER), /"3":\{"1":"ü"}/);
});

test("a Protobuf field without presence has its default value, unless the record is cut", () => {
  const fields = `enum State { PLACED = 0; } bool paid = 1; double total = 2; string note = 3; State state = 4;
    map<string, int32> counts = 5; M parent = 6; oneof price { int32 cents = 7; } repeated int32 steps = 8;`;
  const proto3 = protobufDecoder(`syntax = "proto3"; message M { ${fields} optional int32 tip = 9; }`, "");
  const edition = `edition = "2023"; option features.field_presence = IMPLICIT;
    message M { ${fields} int32 tip = 9 [features.field_presence = EXPLICIT]; }`;
  const defaults = '"paid":false,"total":0,"note":"","state":"PLACED"';
  const nested = Uint8Array.of(42, 0, 50, 0);

  assert.equal(proto3(nested), `{${defaults},"counts":[{"key":"","value":0}],"parent":{${defaults}}}`);
  assert.equal(protobufDecoder(edition, "")(nested), proto3(nested));
  assert.equal(proto3(Uint8Array.of(8, 1, 17), true), '{"paid":true}');
  assert.equal(protobufDecoder('edition = "2023"; message M { int32 a = 1; }', "")(new Uint8Array()), "{}");
});

test("a search finds a Protobuf value that is empty, because all its fields have their defaults", () => {
  const decode = protobufDecoder('syntax = "proto3"; message M { bool paid = 1; }', "");
  const record = { value: "", valueSize: 0, headers: [] } as unknown as FoundRecord;

  assert.ok(fieldMatch("paid=false", { schema: { format: "Protobuf", decode } })(record));
});

test("an Avro value may end with the checksum of its logical types", () => {
  const decode = avroDecoder(AVRO_SCHEMA);
  assert.equal(decode(Uint8Array.of(...AVRO, 1, 2, 3, 4)), decode(AVRO));
  assert.throws(() => decode(Uint8Array.of(...AVRO, 1, 2, 3)), /bytes are left/);
});

test("a schema that does not fit says so", () => {
  assert.throws(() => protobufDecoder(PROTO, "")(ORDER), /sku is not of type string/);
  assert.throws(() => protobufDecoder(PROTO, "Bill"), /no message Bill/);
  assert.throws(() => protobufDecoder("message A { int32 a 1; }", ""), /expected `=`, but found `1`/);
  assert.throws(() => avroDecoder(AVRO_SCHEMA.replace("city", "town"))(AVRO), /the writer schema is unknown/);
  assert.throws(() => avroDecoder('"int"')(Uint8Array.of(2, 2)), /bytes are left/);
});

test("the protos of this project have the fields that protobufjs finds", () => {
  const folder = "../../../proto/src/main/proto/thalweg/v1";
  for (const text of readdirSync(folder).map((file) => readFileSync(`${folder}/${file}`, "utf8"))) {
    const own = parseProto(text);
    for (const type of protobuf.parse(text, { keepCase: true }).root.define("thalweg.v1").nestedArray) {
      if (!(type instanceof protobuf.Type)) continue;
      assert.deepEqual(
        [...(own.get(type.fullName.slice(1))?.fields ?? [])].map(([id, { name }]) => [id, name]).sort(),
        type.fieldsArray.map(({ id, name }) => [id, name]).sort(),
      );
    }
  }
});

test("Avro is read by the version with its fingerprint, or bare or framed by the last", () => {
  const other = AVRO_SCHEMA.replace("city", "town");

  assert.equal(avroDecoder(AVRO_SCHEMA + other)(AVRO), AVRO_JSON);
  assert.equal(avroDecoder(other + AVRO_SCHEMA)(AVRO.subarray(10)), AVRO_JSON);
  assert.equal(avroDecoder(AVRO_SCHEMA)(Uint8Array.of(0, 0, 0, 0, 9, ...AVRO.subarray(10))), AVRO_JSON);
});

test("of a value that was cut, the beginning is read", () => {
  assert.equal(protobufDecoder(PROTO, "Order")(ORDER.subarray(0, 14), true), '{"id":18446744073709551615}');
  assert.equal(avroDecoder(AVRO_SCHEMA)(AVRO.subarray(0, 23), true), '{"id":9223372036854775807,"city":…');
});

test("damaged bytes give JSON or a reason, and come to an end", () => {
  assert.throws(() => avroDecoder('{"type":"array","items":"null"}')(AVRO.subarray(10)), /too many parts/);
  for (const [decode, good] of [
    [avroDecoder(AVRO_SCHEMA), AVRO],
    [protobufDecoder(PROTO, "Order"), ORDER],
    [protobufByNumbers, ORDER],
  ] as const) {
    for (let bit = 0; bit < 8 * good.length; bit++) {
      try {
        JSON.parse(decode(Uint8Array.from(good, (byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte))));
      } catch (thrown) {
        assert.equal((thrown as Error).name, "Error", `bit ${bit}: ${thrown}`);
      }
    }
  }
});

// The schema registry, on the cluster of tasks.test.ts.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import type { Cluster } from "./support/cluster.ts";
import { flow } from "./support/flow.ts";
import type { Visitor } from "./support/visitor.ts";

const staff = (...more: object[]) =>
  JSON.stringify({ type: "record", name: "Staff", fields: [{ name: "badge", type: "int" }, ...more] });

const RAW = { valueEncoding: "ENCODING_RAW" } as const;

async function manage(user: Visitor) {
  await user.open("schemas");
  await user.submit("Register schema", { Subject: "staff-value", Schema: staff() }, "Show plan");
  await user.press("Register schema");
  await user.sees("Version 1, id 1");
  await user.submit("Register schema", { Schema: staff({ name: "team", type: "string" }) }, "Show plan");
  await user.page.locator(".plan .note", { hasText: "team" }).waitFor();
  await user.press("Back");
  await user.fill({ Schema: staff({ name: "team", type: "string", default: "" }) });
  await user.press("Show plan");
  await user.press("Register schema");
  await user.press("Changes since version 1");
  await user.seesIn("Schema text", /\n +"name": "badge".*\n\+ +"name": "team"/s);
  await user.findsAccessible();

  await user.press("Set compatibility");
  await user.choose("Level", "FULL");
  await user.press("Set compatibility");
  await user.sees("compatibility FULL");
  await user.submit("Delete version");
  await user.seesColumn("Versions", 5, ["deleted", "active"]);
  await user.open("schemas");
  await user.seesIn("Subjects", "staff-valueAvroFULL11");
}

async function read(cluster: Cluster, user: Visitor) {
  await cluster.call("AdminService/CreateTopic", { name: "staff", partitions: 1 });
  const base64 = (hex: string) => Buffer.from(hex, "hex").toString("base64");
  // The key is a long, although schema 1 could decode it.
  const key = base64("0000000001808001");
  for (const value of ["0000000001808001", "0000000002ce49046f70", "000000006301"])
    await cluster.call("ConsoleService/ProduceRecord", { topic: "staff", key, value: base64(value), ...RAW });
  const second = '{"badge":4711,"team":"op"}';
  for (const search of ["text=4711", "field=team%3Dop"]) {
    await user.open(`topics/staff?${search}`);
    await user.seesColumn("Records", 5, [second]);
  }
  await user.follow((await user.column("Records", 3)).join());
  await user.seesIn("Value", '"badge": 4711');
  await user.sees("schema id 2");
  await user.open("topics/staff");
  await user.seesColumn("Records", 5, ["hex 00 00 00 00 63 01", second, '{"badge":8192}']);
  assert.equal((await user.column("Records", 4))[0], "long 25198593");
}

async function readElsewhere(cluster: Cluster, user: Visitor) {
  const value = Buffer.from("000000000102", "hex").toString("base64");
  const source = { name: "thalweg.dead.topic", value: btoa("staff") };
  for (const { topic, headers, shown } of [
    { topic: "staff-eu", headers: [], shown: "hex 00 00 00 00 01 02" },
    { topic: "staff-failed", headers: [source], shown: '{"badge":1}' },
  ]) {
    await cluster.call("AdminService/CreateTopic", { name: topic, partitions: 1 });
    await cluster.call("ConsoleService/ProduceRecord", { topic, value, headers });
    await user.open(`topics/${topic}`);
    await user.seesColumn("Records", 5, [shown]);
  }
}

async function readByGuid(cluster: Cluster, user: Visitor) {
  const guid = Buffer.from(`01${createHash("md5").update(staff()).digest("hex")}`, "hex");
  const headers = [{ name: "__value_schema_id", value: guid.toString("base64") }];
  // The second record has a prefix, and the header of the first.
  for (const hex of ["9c63", "00000000019e63"]) {
    const value = Buffer.from(hex, "hex").toString("base64");
    await cluster.call("ConsoleService/ProduceRecord", { topic: "staff", value, headers, ...RAW });
  }
  await user.open("topics/staff?text=635");
  await user.seesColumn("Records", 5, ['{"badge":6351}', '{"badge":6350}']);
}

async function produce(cluster: Cluster, user: Visitor) {
  const topic = "badges";
  await cluster.call("AdminService/CreateTopic", { name: topic, partitions: 1 });
  const send = (json: string, more = {}) =>
    cluster.call("ConsoleService/ProduceRecord", { topic, value: btoa(json), ...more });
  await assert.rejects(send("{}", { valueEncoding: "ENCODING_SCHEMA" }), /SCHEMA_NOT_FOUND/);
  const register = (subject: string, type: string, text: string) =>
    cluster.call("SchemaService/RegisterSchema", { subject, schema: { type, text, references: [] } });
  const avro = await register("badges-value", "AVRO", staff());
  const proto = await register("badges-key", "PROTOBUF", 'syntax = "proto3"; message A {} message B { int32 n = 1; }');
  await user.open(`topics/${topic}?order=Oldest`);
  await user.press("Produce record");
  await user.sees("With version 1 of badges-value");
  await user.fill({ Key: '{"n":5}', "Protobuf message of the key": "B", Value: '{"badge":"one"}' });
  await user.press("Produce record");
  await user.sees("$.badge must have the type int");
  await user.findsAccessible();
  await user.fill({ Value: '{"badge":1}' });
  await user.press("Produce record");
  await user.sees("Stored in partition 0");
  await send('{"badge":2}');
  await assert.rejects(
    send('{"badge":2}', { headers: [{ name: "__value_schema_id", value: "" }] }),
    /remove that header/,
  );
  await assert.rejects(send(" ".repeat(70_000)), /up to 64 KiB/);
  await user.press("Produce record");
  await user.choose("Value format", "text");
  await user.sees("The value is stored without the topic's schema");
  await user.fill({ Value: '{"badge":3}' });
  await user.press("Produce record");

  await user.seesColumn("Records", 6, ["Avro", "Avro", "JSON, no schema"]);
  const prefix = ({ id }: { id: number }) => id.toString(16).padStart(10, "0");
  const stored = await cluster.run(
    `consume ${topic} --until-end --key-format hex --value-format hex --format %k=%v\\n`,
  );
  assert.deepEqual(stored.trim().split("\n"), [
    `${prefix(proto)}02020805=${prefix(avro)}02`,
    `=${prefix(avro)}04`,
    `=${Buffer.from('{"badge":3}').toString("hex")}`,
  ]);
}

export function registry(cluster: Cluster, user: () => Visitor) {
  test("a schema is registered, checked, compared and deleted", () => manage(user()));
  flow("records with registered schemas are shown and searched without setup", () => read(cluster, user()));
  flow("another topic's schema decodes only its dead letters", () => readElsewhere(cluster, user()));
  flow("a GUID in a header selects the schema", () => readByGuid(cluster, user()));
  test("typed JSON is encoded with the topic's schema, and a record without it is marked", () =>
    produce(cluster, user()));
}

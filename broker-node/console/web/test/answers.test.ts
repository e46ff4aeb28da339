// Questions to which a page could give a plausible but wrong answer. One secured broker, behind a proxy with a path.
import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import { Cluster, jsonLines } from "./support/cluster.ts";
import { issuerSettings, jwt } from "./support/issuer.ts";
import { letterOf } from "./support/letters.ts";
import { createCertificate, LoadBalancer } from "./support/proxy.ts";
import { soon } from "./support/soon.ts";
import { Visitor } from "./support/visitor.ts";

const MIA = { User: "mia", Password: "a long enough password" };
const ENDED = "Your session has ended";
const cluster = new Cluster();
const proxy = new LoadBalancer(cluster.scratch, ["ops/thalweg/", "ops/other/"]);
let url: string;
let user: Visitor;
let member: Visitor;

const ORDERS = Array.from({ length: 6001 }, (_, id) => ({
  id,
  amount: id % 200,
  city: ["Lisbon", "Porto", "Faro"][id % 3],
  items: [{ sku: "A1" }],
}));

const create = (name: string, partitions = 1, config = {}) =>
  cluster.call("AdminService/CreateTopic", { name, partitions, config });
const register = (subject: string, schema: unknown) =>
  cluster.call("SchemaService/RegisterSchema", {
    subject,
    schema: { type: "AVRO", text: JSON.stringify(schema), references: [] },
  });
const produce = (topic: string, key: string, value?: string) =>
  cluster.call("ConsoleService/ProduceRecord", { topic, key: btoa(key), value: value && btoa(value) });
const search = (topic: string, query: Record<string, string>) =>
  user.open(`topics/${topic}?${new URLSearchParams(query)}`);
const shows = (visitor: Visitor, text: string) => visitor.page.getByText(text).count();

before(async () => {
  url = await proxy.reserve();
  const settings = { ...issuerSettings(`${cluster.scratch}/keys`), THALWEG_CONSOLE_HOSTS: new URL(url).hostname };
  await cluster.start({ brokers: 1, secure: true, settings });
  await proxy.start([cluster.url()], createCertificate(cluster.scratch), "$http_host");
  await cluster.logIn();
  await create("orders", 3);
  const records = ORDERS.map((order) => ({
    partition: order.id % 3,
    key: `o${order.id}`,
    value: JSON.stringify(order),
  }));
  await cluster.run("produce orders --input json", jsonLines(records));
  await cluster.call("ConsoleService/CreateUser", { user: MIA.User, secret: MIA.Password });
  await cluster.run("acl allow mia --topic shop- --prefix --operation read");
  user = await Visitor.of(url);
  member = await Visitor.of(url);
});
afterEach(() => assert.deepEqual([...user.faults.splice(0), ...member.faults.splice(0)], []));
after(() => {
  proxy.stop();
  return Promise.all([user?.leave(), member?.leave(), cluster.stop()]);
});

test("below a path, the console logs in, links to a record, and leaves another path's session alone", async () => {
  await user.load("topics/orders?key=o7");
  await user.logIn({ Token: cluster.adminSecret() });
  await user.region("Records").getByRole("link").click();
  await user.press("Copy link");
  const link = await soon(async () => (await user.clipboard()) || assert.fail("no link"));
  assert.ok(link.startsWith(`${url}#/topics/orders/records/1/2`), link);

  await user.load("", url.replace("/thalweg/", "/other/"));
  await user.sees("Log in to Thalweg");
  await user.page.goto(link);
  await user.seesIn("Value", '"id": 7');
  assert.deepEqual(proxy.strayPaths(), []);
});

test("a key with a schema is found, whichever version has encoded it", async () => {
  await create("users", 3, { "key.index": "true" });
  await register("users-key", "string");
  await produce("users", '"ann"', "first");
  await produce("users", '"anna"', "other");
  for (const key of ["ann", '"ann"']) {
    await search("users", { key });
    await user.seesColumn("Records", 5, ["first"]);
  }

  const fields = ["id", "shop"].map((name) => ({ name, type: "int" }));
  await create("carts");
  await cluster.call("SchemaService/AlterSchemaConfig", { subject: "carts-key", compatibility: "BACKWARD" });
  await register("carts-key", { type: "record", name: "Key", fields });
  await produce("carts", '{"id":7,"shop":1}', "old");
  await register("carts-key", { type: "record", name: "Key", fields: fields.toReversed() });
  await produce("carts", '{"id":7,"shop":1}', "new");
  await produce("carts", '{"id":1,"shop":7}', "other");
  await search("carts", { key: '{ "id": 7, "shop": 1 }' });
  await user.seesColumn("Records", 5, ["new", "old"]);
  await user.sees("these are different keys");
  await search("carts", { key: '{"id":7}' });
  await user.sees("A key must have all of its fields");
});

test("a deleted key is called deleted under any other condition, and an absent one absent", async () => {
  await create("stock", 3, { "key.index": "true" });
  for (const left of [5, 4]) await produce("stock", "nails", `{"left":${left}}`);
  await produce("stock", "nails");
  for (const more of [{ field: "left>0" }, { order: "Oldest" }, {}] as Record<string, string>[]) {
    await search("stock", { key: "nails", ...more });
    await user.sees("This key is deleted");
  }
  await user.seesColumn("Records", 5, ["tombstone", '{"left":4}', '{"left":5}']);
  await user.findsAccessible();

  await produce("stock", "nails", '{"left":9}');
  await search("stock", { key: "nails", field: "left<9" });
  await user.sees("2 records, search complete");
  assert.equal(await shows(user, "is deleted"), 0);
  await search("stock", { key: "screws" });
  await user.sees("No record has this key");
  assert.equal(await shows(user, "0 scanned"), 0);
});

test("a download has every match with the chosen columns, and shows its progress", async () => {
  const wanted = ORDERS.filter(({ amount }) => amount > 100);
  await search("orders", { field: "amount>100", columns: "amount, city, items.sku", order: "Oldest" });
  await user.sees("50 records so far");
  let release = () => {};
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  let steps = 0;
  await user.page.route("**/ScanRecords", async (route) => {
    if (++steps === 2) await held;
    await route.continue();
  });
  const saving = user.download("JSON lines");
  await user.sees(/Reading at \d\d? %/);
  await soon(async () => assert.ok(Number(await user.page.getByLabel("Download progress").getAttribute("value")) > 0));
  await user.findsAccessible();
  release();
  const rows = (await saving)
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  await user.page.unrouteAll();

  assert.equal(rows.length, wanted.length);
  assert.deepEqual(
    Object.fromEntries(rows.map(({ key, value }) => [key, value])),
    Object.fromEntries(wanted.map(({ id, amount, city }) => [`o${id}`, { amount, city, "items.sku": ["A1"] }])),
  );
  const [header, ...lines] = (await user.download("CSV")).trimEnd().split("\r\n");
  assert.equal(header, '\ufeff"partition","offset","created","key","amount","city","items.sku"');
  assert.equal(lines.length, wanted.length);
});

test("a download decodes Avro, and its text stays text in a spreadsheet", async () => {
  await create("notes");
  const fields = [
    { name: "text", type: "string" },
    { name: "sum", type: "long" },
  ];
  await register("notes-value", { type: "record", name: "Note", fields });
  await produce("notes", "007", '{"text":"=1+1","sum":-5}');
  await search("notes", {});
  assert.deepEqual(JSON.parse(await user.download("JSON lines")).value, { text: "=1+1", sum: -5 });

  await search("notes", { columns: "text,sum" });
  assert.match(await user.download("CSV"), /Z,"'007","'=1\+1",-5\r\n$/);
});

test("a filter gives results, an error or the name of an absent field, as the command line does", async () => {
  const field = "(city=Lisbon or city='Porto') and id<6";
  await search("orders", { field });
  await user.sees("4 records, search complete");
  const where = (condition: string, topic = "orders") =>
    cluster.execute(["consume", topic, "--until-end", "--format", "%k%n", "--where", condition]);
  const keys = (await user.column("Records", 4)).sort();
  assert.deepEqual(keys, ["o0", "o1", "o3", "o4"]);
  assert.deepEqual((await where(field)).stdout.trim().split("\n").sort(), keys);
  assert.equal((await where("sum<0", "notes")).stdout, "007\n");

  await search("orders", { field: "city=Faro && amount>199" });
  await user.sees("The condition is not understood at && amount>199");
  assert.equal(await shows(user, "search complete"), 0);
  await assert.rejects(where("city=Faro && amount>199"), { code: 2, stderr: /not understood at `&& amount>199`/ });

  await search("orders", { field: "Amount>199" });
  await user.sees("No searched record has a value in the field Amount; did you mean amount?");
  assert.match((await where("Amount>199")).stderr, /did you mean `amount`/);
  await assert.rejects(cluster.run("consume orders --group g --where id=1"), /cannot be combined with --group/);
});

test("a reset plan counts the partitions without a commit", async () => {
  await cluster.call("ConsoleService/ApplyReset", {
    group: "billing",
    moves: [{ topic: "orders", partition: 0, to: "10" }],
  });
  await user.open("groups/billing");
  await user.press("Reset offsets");
  await user.choose("Reset to", "the end");
  await user.press("Show plan");

  await user.sees("reads 0 offsets again and skips 5,991 offsets");
  await user.press("Close");
});

test("a new key has the format of the topic's keys, and a search tells keys in two formats apart", async () => {
  await create("accounts");
  await cluster.run("produce accounts --key-separator = --key-format long", "42=first\n1234567890123456789=other\n");
  await search("accounts", { key: "42" });
  await user.submit("Produce record", { Key: "42", Value: "second" });
  await user.seesColumn("Records", 4, ["long 42", "long 42"]);

  await user.press("Produce record");
  await user.choose("Key format", "text");
  await user.sees("This topic's keys have the format long");
  await user.fill({ Key: "42" });
  await user.press("Produce record");
  await user.sees("The key is stored as long and as text");
});

test("a link with the automatic format overrides the format that its receiver once chose", async () => {
  await search("stock", {});
  await user.fill({ "Field of the value": "left=9" });
  await user.press("Search");
  await user.seesColumn("Records", 5, ['{"left":9}']);
  const link = user.page.url().split("#/")[1] ?? "";
  await user.choose("Value format", "Base64");
  await user.seesColumn("Records", 5, [btoa('{"left":9}')]);

  await user.load(link);
  await user.seesColumn("Records", 5, ['{"left":9}']);
});

test("a refused record is explained without the words of a library", async () => {
  await search("notes", {});
  await user.press("Produce record");
  for (const [Value, cause] of Object.entries({
    '{"text":"a","sum":1} {}': "more text follows the document",
    '{"text":a}': "text needs double quotes",
    '{"text":"a","text":"b"}': "a field name is repeated",
    '{"text":"a"': "it ends too early",
    '{"text":"a","sum":99999999999999999999}': "$.sum is not a valid long: it is out of range",
  })) {
    await user.fill({ Value });
    await user.press("Produce record");
    await user.sees(cause);
  }
  await user.press("Close");
});

test("the page of a missing topic or group offers nothing", async () => {
  for (const [path, reason] of Object.entries({
    "topics/absent": "TOPIC_NOT_FOUND",
    "groups/absent": "GROUP_NOT_FOUND",
  })) {
    await user.open(path);
    await user.sees(reason);
    assert.deepEqual(await user.page.locator("main button, .tabs a").allTextContents(), []);
  }
});

test("the group of resolved letters is not listed, and cannot be reset or deleted", async () => {
  await create("shop-mails.dead", 1, { "errors.deadletterqueue.group.enable": "true" });
  const letter = letterOf({ topic: "orders", partition: 0, offset: 0, value: "lost" }, "no desk");
  await cluster.run("produce shop-mails.dead --input json", jsonLines([letter]));
  await cluster.call("ConsoleService/ResolveLetters", { topic: "shop-mails.dead", discard: true, ends: ["1"] });
  await user.open("groups");
  await user.seesColumn("Groups", 1, ["billing"]);

  await user.open("groups/shop-mails.dead.resolved");
  await user.sees("were redelivered or discarded");
  assert.equal(await user.page.locator("main button").count(), 0);
  await assert.rejects(cluster.call("GroupService/DeleteGroup", { group: "shop-mails.dead.resolved" }), /redelivered/);
});

test("a queue's dead letters are a total that leads to them", async () => {
  await create("mails");
  await produce("mails", "k", "mail");
  const set = { "errors.deadletterqueue.topic.name": "shop-mails.dead" };
  await cluster.call("QueueAdminService/AlterQueue", { group: "mailer", set });
  await cluster.run("queue reset mailer --topic mails --to earliest --yes");
  // The count stands in for a worker that has rejected records.
  await user.page.route("**/DescribeQueue", async (route) => {
    const json = await cluster.call("QueueAdminService/DescribeQueue", { group: "mailer" });
    for (const { figures } of json.partitions) if (figures) figures.deadLetters = "12";
    await route.fulfill({ json });
  });
  await user.open("queues/mailer");
  await user.seesIn("Partitions", "Total dead letters");
  await user.follow("12");
  await user.page.unrouteAll({ behavior: "wait" });

  await user.page.getByRole("heading", { name: "shop-mails.dead" }).waitFor();
});

test("a member who may only read topics is not led to a refusal of dead letters", async () => {
  await member.load("topics/shop-mails.dead");
  await member.logIn(MIA);
  await member.seesIn("Records", "lost");
  await member.page.getByRole("link", { name: "Schemas" }).waitFor();
  assert.equal(await member.page.locator('a[href^="#/dead-letters"]').count(), 0);

  await member.open("dead-letters/shop-mails.dead");
  await member.sees("READ on the group shop-mails.dead.resolved");
  await member.follow("read the letters as records");
  await member.seesIn("Records", "lost");
});

test("a member who may only describe a topic traces its records, and sees no keys", async () => {
  await cluster.run("acl allow mia --topic orders --group billing --operation describe");
  await member.load("groups/billing");
  await member.follow("orders-0@10");
  await member.sees("FORBIDDEN");
  await member.press("Trace");

  await member.seesIn("States of the record", /group billing.*waiting.*the group has no members/);
  assert.equal(await shows(member, "o30"), 0);
});

test("a short password is refused", async () => {
  await user.open("access");
  await user.submit("Create user", { Name: "tom", Password: "abc" });
  await user.sees("fewer than 8 characters");
  await user.press("Close");

  await assert.rejects(cluster.call("ConsoleService/SetPassword", { user: "mia", secret: "abc" }), /fewer than 8/);
  await assert.rejects(cluster.run("user password mia --new-password-file -", "abc\n"), /fewer than 8/);
});

test("a misspelled user is not reported as disabled, and a disabled member learns why she is out", async () => {
  const disabled = async () =>
    (await cluster.call("AccessService/ListUsers")).users.filter((each) => each.disabled).map(({ name }) => name);
  await user.open("access");
  await user.submit("Disable user", { Name: "Mia" });
  await user.sees("No user Mia is known; did you mean mia?");
  assert.deepEqual(await disabled(), []);
  await user.fill({ Name: "scanner-7" });
  await user.choose("If the name is unknown", "block it anyway");
  await user.press("Disable user");
  await user.sees("User scanner-7 is disabled");
  await user.submit("Disable user", { Name: "mia" });
  await soon(async () => assert.deepEqual(await disabled(), ["mia", "scanner-7"]));

  await member.glance();
  await member.sees(/Your session has ended.*disabled your user/);
  await member.logIn(MIA);
  await member.sees("ask an administrator whether your user is disabled");
  assert.equal(await shows(member, "Check it"), 0);
  await cluster.call("AccessService/AlterUser", { name: "mia", disabled: false });
});

test("a session that the broker has forgotten says so, and a new login returns to the same page", async () => {
  await member.open("topics/shop-mails.dead");
  await member.logIn(MIA);
  await member.seesIn("Records", "lost");
  // As after an hour without a call, which SessionsTest covers.
  const key = await member.page.evaluate(() => localStorage.getItem("thalweg.session/ops/thalweg"));
  await cluster.call("ConsoleService/LogOut", {}, key ?? assert.fail("no session"));
  await member.page.reload();
  await member.sees(ENDED);
  await member.logIn(MIA);
  await member.seesIn("Records", "lost");

  await member.press("Log out");
  await member.sees("Log in to Thalweg");
  await member.page.reload();
  await member.sees("Log in to Thalweg");
  assert.equal(await shows(member, ENDED), 0);
});

test("a session ends when its token expires", async () => {
  const records = member.region("Records");
  // A token that expires before the login is replaced by a longer one.
  for (let seconds = 4; !(await records.count()); seconds *= 2) {
    await member.load("topics/shop-mails.dead");
    await member.logIn({ Token: jwt(MIA.User, seconds) });
    await records.or(member.page.getByText("expired")).first().waitFor();
  }

  await soon(async () => {
    await member.glance();
    assert.equal(await shows(member, ENDED), 1);
  }, 180);
  assert.equal(await records.count(), 0);
});

test("the row of a broker that has died is not active, and `local up` starts it with HTTPS", async () => {
  await user.open("");
  await user.seesColumn("Brokers", 2, ["active"]);
  await user.seesColumn("Voters", 2, ["responding"]);
  await cluster.local("kill 1");
  await user.seesColumn("Brokers", 2, ["unknown"]);
  await user.seesColumn("Voters", 2, ["unknown"]);

  const said = await cluster.reviveWith({ THALWEG_HTTP_TLS: "true" });
  const address = /the web console is at (https:\S+)/.exec(said)?.[1] ?? assert.fail(said);
  await user.load("", address);
  await user.sees("Log in to Thalweg");
});

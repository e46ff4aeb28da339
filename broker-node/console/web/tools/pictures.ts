// Pictures of every page of a small shop under load: light and dark at 1440 pixels, and 390 pixels wide, in
// ../target/console/pictures.
import { setTimeout } from "node:timers/promises";
import { Cluster, jsonLines } from "../test/support/cluster.ts";
import { letterOf } from "../test/support/letters.ts";
import { Visitor } from "../test/support/visitor.ts";

const TOPICS = {
  orders: 6,
  payments: 6,
  shipments: 3,
  "inventory.changes": 12,
  "customer.events": 3,
  "orders.dead-letters": 1,
};
const CITIES = ["Lisbon", "Kraków", "Nairobi", "Montréal", "Osaka", "Zürich", "Valparaíso"];
const cluster = new Cluster();
let orders = 0;

function order() {
  const id = 40_000 + orders++;
  const value = {
    order: id,
    status: ["placed", "paid", "shipped"][id % 3],
    total: ((id * 7919) % 30_000) / 100,
    city: CITIES[id % 7],
    items: [{ sku: `A-${id % 911}`, count: 1 + (id % 4) }],
  };
  return {
    key: `customer-${(id * 31) % 977}`,
    value: JSON.stringify(value),
    headers: [
      { name: "content-type", value: "application/json" },
      { name: "source", value: "checkout" },
    ],
  };
}

async function fillShop() {
  await cluster.call("ConsoleService/IssueToken", { user: "checkout", lifetime: "90d", description: "web shop" });
  await cluster.call("ConsoleService/SetLimits", { user: "checkout", produce: "5MiB", connections: "100" });
  const payments = Array.from({ length: 20_000 }, (_, id) => ({ key: 7_000_000 + id, value: order().value }));
  await cluster.run("produce payments --input json --key-format long", jsonLines(payments));
  const letters = [];
  for (const city of CITIES) {
    const { key, value } = order();
    const place = await cluster.call("ConsoleService/ProduceRecord", {
      topic: "orders",
      key: btoa(key),
      value: Buffer.from(value).toString("base64"),
    });
    const original = { topic: "orders", partition: place.partition, offset: Number(place.offset), key, value };
    letters.push(letterOf(original, `no carrier accepts parcels for ${city}`));
  }
  await cluster.run("produce orders.dead-letters --input json", jsonLines(letters));
}

async function openShop() {
  await cluster.logIn();
  for (const [name, partitions] of Object.entries(TOPICS))
    await cluster.call("AdminService/CreateTopic", { name, partitions });
  await cluster.placeGroup("analytics", "orders", 6);
  await cluster.placeGroup("fraud-check", "payments", 6);
  await cluster.call("ConsoleService/CreateUser", { user: "checkout" });
  await cluster.run("acl allow checkout --topic orders --producer");
  await fillShop();
  cluster.background("consume orders --group billing");
  const producer = cluster.background("produce orders --input json");
  return setInterval(
    () => producer.stdin.write(jsonLines(Array.from({ length: 150 + 70 * Math.sin(Date.now() / 3000) }, order))),
    250,
  );
}

const camera =
  (user: Visitor) =>
  async (name: string, seconds = 2) => {
    await setTimeout(1000 * seconds);
    for (const [look, scheme, width] of [
      ["narrow", "light", 390],
      ["dark", "dark", 1440],
      ["light", "light", 1440],
    ] as const) {
      await user.looksWith(scheme, width);
      await user.page.screenshot({
        path: `../target/console/pictures/${name}-${look}.png`,
        fullPage: name === "overview" || name === "access",
      });
    }
  };

async function tourOfForms(user: Visitor) {
  const picture = camera(user);
  await user.open("topics");
  await picture("topics", 7);
  await user.press("Create topic");
  await picture("create-topic", 0);
  await user.press("Close");
  await user.open("dead-letters/orders.dead-letters");
  await picture("letters");
  await user.region("Dead letters").getByRole("button").first().click();
  await picture("letter");
  await user.press("Close");
  await user.submit("Redeliver all", {}, "Show plan");
  await picture("redeliver");
  await user.press("Close");
  await user.open("access");
  await user.submit("Create token", { User: "checkout", Description: "batch job" });
  await picture("token", 1);
  await user.press("Done");
  await user.press("Set quota");
  await picture("quota", 0);
  await user.press("Close");
}

async function tour(user: Visitor) {
  const picture = camera(user);
  await user.open("");
  await picture("login");
  await user.logIn({ Token: cluster.adminSecret() });
  await user.seesIn("Health", /Healthy|Needs attention/);
  for (const path of [
    "topics/payments",
    "dead-letters",
    "groups",
    "access",
    "brokers/1",
    "topics/orders/partitions",
    "topics/orders/settings",
    "topics/orders/records",
  ]) {
    await user.open(path);
    await picture(path.replace(/.*\//, ""));
  }
  await user.region("Records").getByRole("link").first().click();
  await picture("record");
  await user.press("Close");
  await user.press("Schemas");
  await picture("schemas", 0);
  await user.press("Close");
  await user.press("Produce record");
  await picture("produce", 0);
  await user.press("Close");
  await tourOfForms(user);
  await user.open("groups/billing");
  await picture("group", 15);
  await user.submit("Reset offsets", {}, "Show plan");
  await picture("reset");
  await user.open("");
  await picture("overview", 32);
  cluster.kill(3);
  await picture("unhealthy", 8);
}

let load: NodeJS.Timeout | undefined;
let user: Visitor | undefined;
try {
  await cluster.start({ secure: true });
  load = await openShop();
  user = await Visitor.of(cluster.url());
  await tour(user);
} finally {
  clearInterval(load);
  await Promise.all([user?.leave(), cluster.stop()]);
}

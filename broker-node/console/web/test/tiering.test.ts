// Tiered storage in the directory of `thalweg local up --tiering`.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { after } from "node:test";
import { Cluster } from "./support/cluster.ts";
import { flow } from "./support/flow.ts";
import { soon } from "./support/soon.ts";
import { Visitor } from "./support/visitor.ts";

let started: Cluster | undefined;
let user: Visitor | undefined;

after(() => Promise.all([user?.leave(), started?.stop()]));

flow("local and remote bytes are shown, and the bucket is deleted with the cluster", async () => {
  const cluster = new Cluster();
  started = cluster;
  await cluster.start({ brokers: 1, settings: { THALWEG_JAVA_OPTS: "-Dthalweg.tier.pass.millis=50" } });
  await cluster.local("up --tiering");
  await cluster.call("AdminService/CreateTopic", { name: "old", partitions: 1 });
  await cluster.run("produce old --compression none", `${"x".repeat(10_240)}\n`.repeat(205));
  await cluster.call("AdminService/AlterTopic", { name: "old", config: { "local.retention.ms": "0" } });
  await soon(async () => {
    const { positions } = await cluster.call("AdminService/DescribeTopic", { name: "old" });
    assert.equal(positions[0]?.tiers?.localBytes, "0");
  });

  user = await Visitor.of(cluster.url());
  await user.open("");
  await user.seesIn("Tiered storage", /2(\.0\d?)? MiB0 B[1-9]/);
  await user.findsAccessible();
  await user.open("topics/old/partitions");
  await user.seesIn("Partitions", /LocalRemoteSize.*0 B(2(\.0\d?)? MiB){2}/);
  await user.open("topics/old/settings");
  await user.seesIn("Settings", "this topic, if tiering is enabled");
  assert.deepEqual(user.faults, []);

  cluster.kill(1);
  await cluster.local("down --delete");
  assert.ok(!existsSync(cluster.folder), "the cluster's directory still exists");
});

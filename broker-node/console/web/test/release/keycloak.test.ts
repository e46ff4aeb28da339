// Keycloak for people, beside Kubernetes for workloads. Each test continues the previous one.
import assert from "node:assert/strict";
import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { TOKEN_SECONDS } from "../support/provider.ts";
import { Shell } from "../support/shell.ts";
import { Site } from "../support/site.ts";
import { soon } from "../support/soon.ts";
import { Keycloak } from "./keycloak.ts";
import { Kubernetes } from "./kubernetes.ts";

const ANA = "ana@example.com";
const keycloak = new Keycloak();
const site = new Site(keycloak);
const { cluster } = site;
const kubernetes = new Kubernetes(cluster.scratch, site.certificate);
const laptop = new Shell(site, "laptop");
const server = new Shell(site, "server");
const running: ReturnType<Shell["start"]>[] = [];
let asWorkload = "";
let consumed = "";

const laptopToken = () => readFileSync(join(laptop.profiles, "laptop.login-token"), "utf8");

function background(command: string) {
  const started = laptop.start(command);
  started.catch(() => {});
  running.push(started);
  return started.child;
}

before(async () => {
  await site.start({ settings: await kubernetes.start() });
  await keycloak.setRoles(ANA, ["payments"]);
  for (const name of ["pay-orders", "pay-events", "shop-carts"])
    await cluster.call("AdminService/CreateTopic", { name, partitions: 1 });
  await site.allow("sso:payments", "pay-");
  await site.allow("payments", "shop-");
  asWorkload = `--token-file ${await kubernetes.tokenFile("payments")}`;
});
after(async () => {
  for (const { child } of running) child.kill("SIGKILL");
  await kubernetes.stop();
  await site.stop();
});

test("a service account has the role of its namespace, and not that of a group with the same name", async () => {
  await cluster.run(`produce shop-carts ${asWorkload}`, "a cart\n");

  await assert.rejects(cluster.run(`produce pay-orders ${asWorkload}`, "no\n"), /FORBIDDEN/);
});

test("the command line does not trust the provider without its CA", async () => {
  const profile = join(cluster.folder, "security/admin.properties");

  await assert.rejects(laptop.run(`login --sso --profile ${profile} --save-as laptop`), /not trusted.*--sso-ca/s);
});

test("a member of the group logs in with both flows, and uses only its topics", async () => {
  await laptop.logIn(ANA, "redirect");
  await server.logIn(ANA, "device");
  await laptop.run("produce pay-orders", "the first order\n");

  assert.equal(await server.run("consume pay-orders --group pay-once --until-end"), "the first order\n");
  await assert.rejects(server.run("produce shop-carts", "no\n"), /FORBIDDEN/);
});

test("a producer and a consumer share one profile through three renewals and an outage of Keycloak", async () => {
  const producer = background("produce pay-events");
  background("consume pay-events --group pay-live").stdout?.on("data", (more) => {
    consumed += more;
  });
  const tokens = new Set<string>();
  let produced = "";
  for (let number = 0; tokens.size < 4; number++) {
    assert.ok(number < 1000, "the token is not renewed");
    produced += `${number}\n`;
    producer.stdin?.write(`${number}\n`);
    await Promise.race([...running, soon(async () => assert.equal(consumed, produced))]);
    tokens.add(laptopToken());
    await setTimeout(200);
  }
  keycloak.servers.signal("SIGSTOP");
  await setTimeout(1000 * TOKEN_SECONDS);
  producer.stdin?.end("with an expired token\n");
  // Longer than the timeout of a renewal.
  await setTimeout(15_000);
  keycloak.servers.signal("SIGCONT");

  assert.equal(consumed, produced);
  await running.shift();
  await Promise.race([...running, soon(async () => assert.match(consumed, /with an expired token/))]);
});

test("the console signs in, and a reload needs no password", async () => {
  await site.signIn(ANA, "topics/pay-orders");
  await site.user.seesIn("Records", "the first order");
  await site.user.page.reload({ waitUntil: "commit" });

  await site.user.seesIn("Records", "the first order");
});

test("removal from the group ends access within one token lifetime", async () => {
  await site.user.open("topics");
  await site.user.seesIn("Topics", "pay-orders");
  await keycloak.setRoles(ANA, []);
  // This time is the guarantee under test.
  await setTimeout(1000 * TOKEN_SECONDS);
  await cluster.call("ConsoleService/ProduceRecord", { topic: "pay-events", value: btoa("too late") });

  await assert.rejects(laptop.run("produce pay-orders", "no\n"), /FORBIDDEN/);
  await assert.rejects(Promise.all(running), /FORBIDDEN/);
  assert.doesNotMatch(consumed, /too late/);
  await site.user.sees("No topics");
});

test("a logout revokes the refresh token", async () => {
  cpSync(server.profiles, `${server.profiles}.copy`, { recursive: true });
  await server.run("logout");
  assert.deepEqual(readdirSync(server.profiles), ["server.properties"]);
  cpSync(`${server.profiles}.copy`, server.profiles, { recursive: true });

  await assert.rejects(server.run("whoami"), /invalid_grant.*login --sso/s);
});

test("the service account works while Keycloak is down, and no broker has logged a token", async () => {
  await keycloak.stop();

  assert.equal(await cluster.run(`consume shop-carts --group shop-once --until-end ${asWorkload}`), "a cart\n");
  site.assertNotLogged([]);
});

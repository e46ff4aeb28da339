// Single sign-on with a real provider, behind round-robin over three brokers. Each test continues the previous one.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, afterEach, before, test } from "node:test";
import type { SignInCode } from "../src/protos.d.ts";
import { flow } from "./support/flow.ts";
import { issuerSettings, jwt } from "./support/issuer.ts";
import { NodeProvider } from "./support/node-provider.ts";
import { Shell } from "./support/shell.ts";
import { SIGN_IN, Site } from "./support/site.ts";
import { soon } from "./support/soon.ts";
import type { Visitor } from "./support/visitor.ts";

const ANA = "ana@example.com";
const provider = new NodeProvider();
const site = new Site(provider);
const { cluster, balancer } = site;
const shell = new Shell(site, "ana");
const tokenFile = join(cluster.scratch, "id.token");
let user: Visitor;
let lastCode: SignInCode;

/** As long as those of Entra. */
const otherRoles = (length: number) => Array.from({ length }, () => randomUUID());
const produce = (topic: string, value: string, partition = 0) =>
  cluster.call("ConsoleService/ProduceRecord", { topic, partition, value: btoa(value) });
const describeGroup = (group: string) => cluster.call("GroupService/DescribeGroup", { group });

/** The page reports the failure, and does not go to the provider again, even after a reload. */
async function failsWith(text: string | RegExp) {
  await user.sees(text);
  await user.findsAccessible();
  const { authorizations } = provider;
  assert.equal(new URL(user.page.url()).search, "");
  await user.page.reload();
  await user.sees(SIGN_IN);
  assert.equal(provider.authorizations, authorizations);
}

/** Returns when every broker has served the page again. */
async function usesAllBrokers() {
  const earlier = balancer.served("ConsoleService/ListTopics").length;
  await soon(async () => {
    await user.open("topics");
    await user.seesIn("Topics", "pay-orders");
    // Shifts the rotation, in case each visit makes a multiple of three requests.
    if (Math.random() < 0.5) await user.glance();
    assert.equal(new Set(balancer.served("ConsoleService/ListTopics").slice(earlier)).size, 3);
  });
}

/** Signs in with the browser's session at the provider, so that these tokens are independent of the page's. */
async function newTokens() {
  const { url, nonce, verifier } = await cluster.call("ConsoleService/BeginSignIn");
  const { location = "" } = (await user.page.request.get(url, { maxRedirects: 0 })).headers();
  const code = new URL(location).searchParams.get("code") ?? "";
  return cluster.call("ConsoleService/FinishSignIn", { code, nonce, verifier });
}

async function writeTokenFile() {
  writeFileSync(`${tokenFile}.new`, (await newTokens()).idToken);
  renameSync(`${tokenFile}.new`, tokenFile);
}

/** Creates a group whose coordinator is broker 3. */
async function groupAtLastBroker(prefix: string) {
  for (let number = 0; number < 100; number++) {
    await cluster.placeGroup(prefix + number, "pay-orders", 1);
    if ((await describeGroup(prefix + number)).coordinator === 3) return prefix + number;
  }
  assert.fail("broker 3 coordinates no group");
}

before(async () => {
  provider.become("down");
  await provider.setRoles(ANA, [...otherRoles(199), "payments"]);
  await site.start({ settings: issuerSettings(join(cluster.scratch, "keys")) });
  for (const name of ["pay-orders", "pay-jobs", "salaries"]) await cluster.call("AdminService/CreateTopic", { name });
  await produce("pay-orders", "the first order");
  await site.allow("sso:payments", "pay-");
  user = site.user;
  user.page.on("request", (request) => {
    const body = request.url().includes("/console/api/") && request.postDataJSON();
    if (body?.verifier) lastCode = body;
  });
});
afterEach(() => assert.deepEqual(user.faults.splice(0), []));
after(() => site.stop());

test("brokers start while the provider is down, and the other issuer works", async () => {
  await cluster.call("ConsoleService/LogIn", { secret: jwt("a-workload", 600) }, "");
  await site.beginSignIn();

  await user.sees("SSO_UNAVAILABLE");
  provider.become("up");
});

for (const [parameter, failure] of [
  ["state", "does not belong to a sign-in that this tab has started"],
  ["nonce", "its nonce is wrong"],
] as const) {
  test(`a response with a wrong ${parameter} signs nobody in`, async () => {
    const asked = user.page.waitForRequest(/\/auth\?/);
    await site.beginSignIn();
    const url = new URL((await asked).url());
    url.searchParams.set(parameter, "of-another-sign-in");
    await user.sees("Email");
    await user.page.goto(url.href);
    await provider.authenticate(user.page, ANA);

    await failsWith(failure);
  });
}

test("an oversized token is an error, not a redirect loop", async () => {
  await provider.setRoles("max@example.com", otherRoles(400));
  await site.signIn("max@example.com");

  await failsWith("the limit is 16 KiB");
});

flow("a canceled sign-in and the back button lead to the login page", async () => {
  await site.signIn("");
  await failsWith("access_denied: canceled");
  await user.press(SIGN_IN);
  await user.sees("Email");
  await user.page.goBack();

  await failsWith("was not completed");
});

flow("a broker's own address links to console.url, and takes other credentials", async () => {
  await user.load("groups", cluster.url(2));
  await user.sees("Password");
  await user.findsAccessible();
  await user.follow(site.url);

  await user.sees(SIGN_IN);
  assert.equal(user.page.url(), `${site.url}#/groups`);
});

test("a person without the claim sees why there are no roles, and cannot reuse the code", async () => {
  await site.signIn("bob@example.com", "roles");
  await user.sees("No roles");
  await user.sees(/claim.*groups|groups.*claim/);
  await user.findsAccessible();

  await assert.rejects(cluster.call("ConsoleService/FinishSignIn", lastCode, ""), /invalid_grant/);
});

test("a token that the cluster refuses is an error, not a redirect loop", async () => {
  await cluster.call("ConsoleService/CreateUser", { user: "sso:bob@example.com" });
  await cluster.run("user disable sso:bob@example.com");
  await user.glance();
  await user.sees("credential is not valid");
  await Promise.all([user.page.waitForResponse(/FinishSignIn/), user.press(SIGN_IN)]);

  await failsWith("credential is not valid");
});

test("the command line logs in with and without a local browser", async () => {
  await shell.logIn(ANA, "device");
  await shell.logIn(ANA, "redirect");
});

test("a person with 200 roles follows a link, signs in, and uses the team's topics at every broker", async () => {
  await site.signIn(ANA, "topics/pay-orders");
  await user.seesIn("Records", "the first order");
  await user.submit("Produce record", { Value: "my own order" });
  await user.seesIn("Records", "my own order");
  await usesAllBrokers();
  await user.seesColumn("Topics", 1, ["pay-jobs", "pay-orders"]);
  await user.follow("Your roles");
  await user.sees("200 roles");
  await user.fill({ "Filter roles": "pay" });
  await user.seesColumn("Roles", 1, ["sso:payments"]);
  await user.findsAccessible();
});

test("a reload keeps the page, although the browser stores no token", async () => {
  await user.follow("Topics");
  await user.page.reload({ waitUntil: "commit" });
  await user.seesIn("Topics", "pay-orders");

  assert.equal(user.page.url(), `${site.url}#/topics`);
  assert.deepEqual(await user.page.evaluate("({ ...localStorage, ...sessionStorage })"), { "thalweg.sign-in": "true" });
  assert.deepEqual(await user.page.context().cookies(site.url), []);
});

test("a provider that hangs blocks neither other logins nor signed-in people", async () => {
  // Keeps the renewals of the page out of the count.
  await user.page.goto("about:blank");
  const { idToken, refreshToken } = await newTokens();
  provider.become("hanging");
  // More than the console has threads.
  const reasons: string[] = [];
  const renewals = Array.from({ length: 12 }, () =>
    cluster.call("ConsoleService/RenewSignIn", { refreshToken: "any" }, "").catch((error) => reasons.push(`${error}`)),
  );
  await soon(async () => assert.ok(reasons.length >= 10 && provider.held.length >= 2, "too few are rejected or held"));
  // The held requests still occupy their threads.
  provider.become("up");
  await cluster.call("ConsoleService/RenewSignIn", [idToken, { refreshToken }] as object, "");
  await cluster.logIn();
  const { topics } = await cluster.call("ConsoleService/ListTopics", [idToken, {}], "");

  assert.ok(reasons.filter((reason) => reason.includes("SIGN_IN_BUSY")).length >= 10, reasons.join("\n"));
  assert.equal(topics.length, 2);
  for (const response of provider.held) response.destroy();
  await Promise.all(renewals);
});

test("a role suffices for groups and dead letters through a failover, and the page stays signed in", async (context) => {
  await user.page.goto(`${site.url}#/topics`, { waitUntil: "commit" });
  await user.seesIn("Topics", "pay-orders");
  const signIns = balancer.served("ConsoleService/FinishSignIn").length;
  await writeTokenFile();
  const renewing = setInterval(() => writeTokenFile().catch(console.error), 8000);
  context.after(() => clearInterval(renewing));
  const groups = [await groupAtLastBroker("pay-native-"), await groupAtLastBroker("pay-kafka-")];
  const worker = cluster.application("TeamWorker", join(cluster.folder, "security/ca.crt"), tokenFile, ...groups);
  const ended = once(worker, "exit");
  const works = async (job: string) => {
    const { offset } = await soon(() => produce("pay-orders", job));
    await soon(() => produce("pay-jobs", job));
    await soon(async () => {
      for (const group of groups) {
        const { offsets, members } = await describeGroup(group);
        assert.deepEqual([Number(offsets[0]?.offset), members.length], [Number(offset) + 1, 1], group);
      }
      const { letters } = await cluster.call("ConsoleService/ListDeadLetters", { topic: "pay-dead", limit: 10 });
      assert.match(letters.map(({ message }) => message).join("\n"), new RegExp(`cannot do ${job}`));
    }, 120);
  };
  await works("the job before");
  cluster.kill(3);
  for (const group of groups) await soon(async () => assert.notEqual((await describeGroup(group)).coordinator, 3));
  await works("the job after");
  worker.kill("SIGKILL");
  await ended;
  clearInterval(renewing);
  await cluster.revive();

  assert.match(await shell.run("topic list"), /pay-orders/);
  await usesAllBrokers();
  // One more is due if the broker was killed during a renewal, and the rotated refresh token was lost.
  assert.ok(balancer.served("ConsoleService/FinishSignIn").length - signIns <= 1, "the page signed in repeatedly");
});

flow("the page stays signed in through a rolling restart", async () => {
  for (const broker of [1, 2, 3]) {
    await cluster.local(`stop ${broker}`);
    await user.open("topics/pay-orders");
    await user.seesIn("Records", "the first order");
    await cluster.revive();
    await cluster.logIn();
    await cluster.healthy(120);
  }

  await usesAllBrokers();
});

test("leaving the team ends access at the next renewal, without a redirect", async () => {
  // A stopped broker may have lost the page's refresh token, which would cause a redirect.
  await user.page.reload({ waitUntil: "commit" });
  await user.seesIn("Topics", "pay-orders");
  const { authorizations } = provider;
  await provider.setRoles(ANA, ["support"]);
  await user.sees("No topics");
  await user.glance();
  await user.follow("Your roles");

  await user.seesColumn("Roles", 1, ["sso:support"]);
  assert.equal(provider.authorizations, authorizations);
});

flow("a page whose refresh token is revoked returns to the provider when its token expires", async () => {
  await user.follow("Topics");
  await user.page.context().clearCookies();
  // The provider revokes the grant when a refresh token is used twice.
  const renewal = await user.page.waitForResponse((response) => response.ok() && /RenewSignIn/.test(response.url()));
  await assert.rejects(cluster.call("ConsoleService/RenewSignIn", renewal.request().postDataJSON(), ""), /REJECTED/);
  await provider.authenticate(user.page, ANA);

  await user.sees("No topics");
});

test("a new tab signs in by itself, and a logout applies to all tabs", async () => {
  const tab = await user.otherTab(site.url);
  await tab.page.goto(`${site.url}#/roles`, { waitUntil: "commit" });
  await tab.seesIn("Roles", "sso:support");
  const [revocation] = await Promise.all([tab.page.waitForResponse(/EndSignIn/), tab.press("Log out")]);
  await assert.rejects(cluster.call("ConsoleService/RenewSignIn", revocation.request().postDataJSON(), ""), /REJECTED/);
  await tab.sees("You have logged out");

  await failsWith("You have logged out");
  assert.deepEqual(tab.faults, []);
  await tab.page.close();
});

test("no broker has logged a token, a code or the client secret", () => {
  assert.ok(provider.secrets.has(lastCode.code), "the provider has not recorded the last code");

  site.assertNotLogged([...provider.secrets, lastCode.verifier]);
});

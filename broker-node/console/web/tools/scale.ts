// How long pages take on three brokers with 10 000 partitions and 1 000 groups. It needs an idle machine.
import { Cluster } from "../test/support/cluster.ts";
import { soon } from "../test/support/soon.ts";
import { Visitor } from "../test/support/visitor.ts";

const PAGES = [
  ["", "Health", "ealthy"],
  ["topics", "Topics", "topic-0"],
  ["topics", "Topics", " B"],
  ["groups", "Groups", "group-0"],
  ["groups/group-7", "Partitions", "topic-7"],
  ["topics/topic-0", "Records", "a record"],
] as const;
const cluster = new Cluster();
let user: Visitor | undefined;

async function millisOf(work: () => Promise<unknown>) {
  const begun = performance.now();
  await work();
  return Math.round(performance.now() - begun);
}

/** By the page's clock, from the start of its loading. Playwright's own waits look only twice a second. */
async function shownAt(user: Visitor, region: string, text: string) {
  const shown = await user.page.waitForFunction(
    ({ region, text }) =>
      document.querySelector(`[aria-label=${region}]`)?.textContent?.includes(text) && performance.now(),
    { region, text },
    { polling: 10 },
  );
  return Math.round(Number(await shown.jsonValue()));
}

const slowestCalls = (user: Visitor) =>
  user.page.evaluate(() =>
    performance
      .getEntriesByType("resource")
      .sort((a, b) => b.duration - a.duration)
      .slice(0, 3)
      .map(({ name, duration }) => `${name.replace(/.*\//, "")} ${Math.round(duration)}`)
      .join(", "),
  );

async function measure(user: Visitor) {
  for (const [path, region, text] of PAGES) {
    for (let round = 0; round < 3; round++) {
      await user.load(path);
      console.log(`#/${path}, "${text}": ${await shownAt(user, region, text)} ms (${await slowestCalls(user)})`);
    }
  }
  await user.open("groups");
  await user.seesIn("Groups", "group-0");
  console.log(
    `filter: ${await millisOf(() => user.fill({ "Filter groups": "999" }).then(() => shownAt(user, "Groups", "group-999")))} ms`,
  );
}

try {
  await cluster.start();
  for (let topic = 0; topic < 100; topic++)
    await cluster.call("AdminService/CreateTopic", { name: `topic-${topic}`, partitions: 100 });
  await cluster.healthy(300);
  console.log(`10,000 partitions after ${Math.round(process.uptime())} s`);
  for (let group = 0; group < 1000; group++)
    await soon(() => cluster.placeGroup(`group-${group}`, `topic-${group % 100}`, 10));
  console.log(`1,000 groups after ${Math.round(process.uptime())} s`);
  await cluster.call("ConsoleService/ProduceRecord", { topic: "topic-0", value: btoa("a record") });
  // The console of broker 2 was not used yet, so the first time includes its start.
  user = await Visitor.of(cluster.url(2));
  // So that the start of the browser is not counted.
  await user.load("nowhere", cluster.url());
  await user.sees("No such page");
  await measure(user);
} finally {
  await Promise.all([user?.leave(), cluster.stop()]);
}

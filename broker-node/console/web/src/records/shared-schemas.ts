// Schemas and formats that all users see. They are records in a compacted topic, so the user's ACLs apply to them.
import { call, Failure } from "../core/api.ts";
import { describeTopic } from "../topics/topic.ts";
import { encoded, fromBase64, utf8 } from "./bytes.ts";
import { SETTING_NAMES, type Settings } from "./decoding.ts";
import { completed } from "./export.ts";
import { scan } from "./scan.ts";
import { range, Search } from "./search.ts";

export const SCHEMA_TOPIC = "_console.schemas";

/** Each denial is a line in the audit log, so a user who was denied does not ask again until the page is reloaded. */
const denied = new Set<string>();

/** The newest settings of the topic; empty if there are none, or the user may not read them. */
export async function readShared(name: string, user: string, signal: AbortSignal): Promise<Settings> {
  if (denied.has(user)) return {};
  try {
    const topic = await describeTopic(SCHEMA_TOPIC, signal);
    const log = topic.partitions[0]?.log;
    if (!log) throw new Failure("NO_LEADER", `the leader of ${SCHEMA_TOPIC} does not respond`, "see the overview");
    const search = new Search([range(0, log.start, log.end)], true, (step) =>
      scan(topic, { ...step, keys: [encoded(name)] }, signal),
    );
    while (await search.step(1, signal));
    const [newest] = search.first(1);
    return newest ? parse((await completed(topic, newest, signal)).value) : {};
  } catch (thrown) {
    const { reason } = Failure.of(thrown);
    if (reason === "FORBIDDEN") denied.add(user);
    if (reason === "FORBIDDEN" || reason === "TOPIC_NOT_FOUND") return {};
    throw thrown;
  }
}

function parse(base64?: string): Settings {
  if (base64 === undefined) return {};
  try {
    const stored = JSON.parse(utf8(fromBase64(base64)) ?? "");
    return Object.fromEntries(
      SETTING_NAMES.flatMap((name) => (typeof stored[name] === "string" ? [[name, stored[name]]] : [])),
    );
  } catch {
    throw new Failure(
      "MALFORMED",
      `this topic's record in ${SCHEMA_TOPIC} is not a JSON object`,
      "share its schemas again",
    );
  }
}

/** Replaces the shared settings of the topic. Empty settings become a tombstone. */
export async function share(name: string, settings: Settings) {
  await call("AdminService/DescribeTopic", { name: SCHEMA_TOPIC }).catch((thrown) => {
    if (Failure.of(thrown).reason !== "TOPIC_NOT_FOUND") throw thrown;
    return call("AdminService/CreateTopic", {
      name: SCHEMA_TOPIC,
      partitions: 1,
      config: { "cleanup.policy": "compact" },
    });
  });
  await call("ConsoleService/ProduceRecord", {
    topic: SCHEMA_TOPIC,
    partition: 0,
    key: encoded(name),
    keyEncoding: "ENCODING_RAW",
    valueEncoding: "ENCODING_RAW",
    value: Object.keys(settings).length ? encoded(JSON.stringify(settings)) : undefined,
  });
  denied.clear();
}

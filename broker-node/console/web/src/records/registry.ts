// Fetches the schemas of records before they are shown or searched, because decoding is synchronous.
import { call, Failure, SESSION_CHANGED } from "../core/api.ts";
import {
  type Headers,
  LOOKUPS,
  type Lookups,
  registeredSchema,
  schemaHeaderOf,
  schemaIdOf,
  topicOf,
} from "../decode/registered.ts";
import { listVersions } from "../schemas/calls.ts";
import { fromBase64 } from "./bytes.ts";
import { PARTS, type Part } from "./decoding.ts";

const MAX_SUBJECTS = 200;
const MAX_SCHEMAS = 2000;
/** Binary data can look like any number of ids. */
const MAX_MISSES = 20;
const RETRY_MILLIS = 30_000;
const TIMEOUT_MILLIS = 10_000;
const LONG_BYTES = 8;
/** The headers that name the topic from which a dead letter came. */
const SOURCE_HEADER = /^(thalweg\.dead\.|kafka_dlt-original-|__(dlq|connect|streams)\.errors\.)topic$/;
const MAX_SOURCES = 8;

type Stored = Partial<Record<Part, string>> & { headers?: Headers };

addEventListener(SESSION_CHANGED, () => LOOKUPS.clear());

function putNewest<K, V>(map: Map<K, V>, key: K, value: V, maxSize: number) {
  map.delete(key);
  map.set(key, value);
  const [oldest = key] = map.keys();
  if (map.size > maxSize) map.delete(oldest);
}

function lookupsOf(subject: string): Lookups {
  const last = LOOKUPS.get(subject);
  const lookups =
    last && last.expiresMillis > Date.now()
      ? last
      : { schemas: last?.schemas ?? new Map(), misses: new Map(), expiresMillis: Date.now() + RETRY_MILLIS };
  putNewest(LOOKUPS, subject, lookups, MAX_SUBJECTS);
  return lookups;
}

function ownIds(subject: string): Promise<number[]> {
  const lookups = lookupsOf(subject);
  lookups.ownIds ??= listVersions({ subject }, AbortSignal.timeout(TIMEOUT_MILLIS)).then(
    (versions) => versions.map(({ id }) => id),
    () => [],
  );
  return lookups.ownIds;
}

/** Follows the rule of `thalweg consume`: the schema is the topic's own, shared, or referenced by its subject. */
async function isRelated(id: number, text: string, topics: string[], part: Part) {
  const signal = AbortSignal.timeout(TIMEOUT_MILLIS);
  for (const topic of topics) {
    // Unlike a list, this call needs no metadata quorum.
    const request = { subject: `${topic}-${part}`, version: -1, includeDeleted: true, includeDependencies: true };
    const latest = await call("SchemaService/GetSchema", request, signal).catch(() => undefined);
    if (latest && [latest.version, ...latest.dependencies].some((each) => each?.id === id)) return true;
  }
  const owners = (await listVersions({ id }, signal)).map(({ subject }) => topicOf(subject, text));
  return owners.some((owner) => owner === undefined || topics.includes(owner));
}

const sourcesOf = ({ headers = [] }: Stored) =>
  headers
    .filter(({ name }) => SOURCE_HEADER.test(name))
    .slice(0, MAX_SOURCES)
    .map(({ value }) => atob(value));

async function load(topic: string, part: Part, record: Stored, id: number | string, mayBeLong = false) {
  const subject = `${topic}-${part}`;
  const lookups = lookupsOf(subject);
  const { schemas, misses, outage } = lookups;
  if (!id || schemas.has(id) || misses.has(id) || outage) return;
  // A long also starts with a zero, and its next bytes may equal the id of an unrelated schema.
  const doubtful = mayBeLong || misses.size >= MAX_MISSES;
  const isGuid = typeof id === "string";
  if (doubtful && (isGuid || !(await ownIds(subject)).includes(id))) return;
  try {
    const request = { ...(isGuid ? { guid: id } : { id }), includeDependencies: true };
    const response = await call("SchemaService/GetSchema", request, AbortSignal.timeout(TIMEOUT_MILLIS));
    const text = response.version?.schema?.text ?? "";
    if (isGuid || doubtful || (await isRelated(id, text, [...sourcesOf(record), topic], part)))
      putNewest(schemas, id, registeredSchema(response.version?.id ?? 0, response), MAX_SCHEMAS);
    else misses.set(id, `schema ${id} belongs to another topic`);
  } catch (thrown) {
    const { reason, message } = Failure.of(thrown);
    if (reason === "SCHEMA_NOT_FOUND") misses.set(id, isGuid ? `no schema has the GUID ${id}` : "");
    else if (reason === "FORBIDDEN") misses.set(id, message);
    else lookups.outage = message;
  }
}

/** Never fails: a key or value without a schema is shown as bytes. */
export async function loadSchemas(topic: string, records: Stored[]) {
  for (const part of PARTS) {
    // Headers come first, because their data can resemble ids, and use up the misses.
    for (const record of records) {
      const header = schemaHeaderOf(part, record.headers);
      if (header) await load(topic, part, record, header.id);
    }
    for (const record of records) {
      const base64 = record[part];
      if (!base64?.startsWith("A")) continue;
      const start = fromBase64(base64.slice(0, 12));
      await load(topic, part, record, schemaIdOf(start), start.length === LONG_BYTES);
    }
  }
}

export const hasSubject = async (subject: string) => (await ownIds(subject)).length > 0;

/** Whether the topic has a subject, or the page has seen a registered schema in its records. */
export async function usesRegistry(topic: string): Promise<boolean> {
  const subjects = PARTS.map((part) => `${topic}-${part}`);
  if (subjects.some((subject) => LOOKUPS.get(subject)?.schemas.size)) return true;
  return (await Promise.all(subjects.map(ownIds))).flat().length > 0;
}

/** Warns that lists show bytes, and that searches miss records, because a schema could not be fetched. */
export function registryNotes(topic: string): string[] {
  const cause = PARTS.flatMap((part) => LOOKUPS.get(`${topic}-${part}`) ?? [])
    .flatMap(({ outage, misses }) => [outage, ...misses.values()])
    .find(Boolean);
  return cause ? [`some records are shown and searched as bytes, because their schema is unavailable: ${cause}`] : [];
}

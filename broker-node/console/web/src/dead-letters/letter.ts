// The headers that a listener adds to a record that it gives up.
import type { FoundRecord, LetterRow, NamedBytes, TopicRow } from "../protos.d.ts";
import { fromBase64 } from "../records/bytes.ts";

const FIRST_HEADER = "thalweg.dead.topic";

const CUSTOMARY = /dead(?!line)|(^|[._-])(dlq|dlt)([._-]|$)/i;

/** A queue's dead-letter topic is marked. A listener can name any topic, so its topic is known only by custom. */
export const holdsDeadLetters = ({ name, config }: TopicRow) =>
  CUSTOMARY.test(name) || config["errors.deadletterqueue.group.enable"] === "true";

export const isDeadLetter = ({ headers }: FoundRecord) => headers.some(({ name }) => name === FIRST_HEADER);
export const idOf = ({ partition, offset }: Pick<LetterRow, "partition" | "offset">) => `${partition}:${offset}`;

/** The letter's own headers follow those of the original record, which may itself be a dead letter. */
export function splitHeaders(headers: NamedBytes[]): { original: NamedBytes[]; trace: string } {
  const first = Math.max(
    0,
    headers.findLastIndex(({ name }) => name === FIRST_HEADER),
  );
  const trace = headers.slice(first).findLast(({ name }) => name === "thalweg.dead.trace");
  return { original: headers.slice(0, first), trace: new TextDecoder().decode(fromBase64(trace?.value ?? "")) };
}

// Schemas as indented text, and the differences between two texts.
import type { SchemaDefinition } from "../protos.d.ts";
import { jsonTokens } from "../records/bytes.ts";

export const TYPES: Record<string, string> = { AVRO: "Avro", PROTOBUF: "Protobuf", JSON: "JSON Schema" };

export const indented = ({ text }: SchemaDefinition) =>
  (jsonTokens(text) ?? [{ text }])
    .map((token) => token.text)
    .join("")
    .trimEnd();

export const referenceLines = ({ references }: SchemaDefinition) =>
  references.map(({ name, subject, version }) => `${name}=${subject}:${version}`);

export type DiffLine = [sign: " " | "+" | "-", text: string];

const MAX_CELLS = 16_000_000;

/** A line diff by longest common subsequence. If the changed region is too large, it is shown as replaced. */
export function diff(before: string[], after: string[]): DiffLine[] {
  const shorter = Math.min(before.length, after.length);
  let [head, tail] = [0, 0];
  while (head < shorter && before[head] === after[head]) head++;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const [old, next] = [before.slice(head, before.length - tail), after.slice(head, after.length - tail)];
  const width = next.length + 1;
  const lengths = new Uint16Array(old.length * width > MAX_CELLS ? 0 : old.length * width);
  const common = (i: number, j: number) => lengths[i * width + j] ?? 0;
  for (let i = lengths.length / width - 1; i >= 0; i--) {
    for (let j = next.length - 1; j >= 0; j--)
      lengths[i * width + j] =
        old[i] === next[j] ? common(i + 1, j + 1) + 1 : Math.max(common(i + 1, j), common(i, j + 1));
  }
  const unchanged = (text: string): DiffLine => [" ", text];
  const lines = before.slice(0, head).map(unchanged);
  for (let [i, j] = [0, 0]; i < old.length || j < next.length;) {
    if (old[i] === next[j]) {
      lines.push(unchanged(old[i++] ?? ""));
      j++;
    } else if (i < old.length && (j === next.length || common(i + 1, j) >= common(i, j + 1)))
      lines.push(["-", old[i++] ?? ""]);
    else lines.push(["+", next[j++] ?? ""]);
  }
  return lines.concat(before.slice(before.length - tail).map(unchanged));
}

// A key or a value, in a line or in full. It becomes text nodes, never markup.
import { useMemo, useState } from "preact/hooks";
import { size } from "../core/format";
import { isSingleObject } from "../decode/avro";
import { protobufByNumbers } from "../decode/protobuf";
import type { Decode } from "../decode/reader";
import { Segments } from "../ui/fields";
import { Note } from "../ui/parts";
import { fromBase64, hex, hexDump, jsonTokens, readable, type Token } from "./bytes";
import { copy } from "./export";
import { type Schema, whyOf } from "./schemas";

const PREVIEW_CHARACTERS = 320;
const SHOWN_BYTES = 1 << 20;
const MOST_COLOURED = 10_000;

function decoded(decode: Decode, bytes: Uint8Array, wholeSize: number): { json?: string; why?: string } {
  try {
    return { json: decode(bytes, bytes.length < wholeSize) };
  } catch (thrown) {
    return { why: whyOf(thrown) };
  }
}

export function Preview({
  base64,
  most = PREVIEW_CHARACTERS,
  size = 0,
  schema,
}: {
  base64?: string;
  most?: number;
  size?: number;
  schema?: Schema;
}) {
  const json = useMemo(
    () => base64 && schema && decoded(schema.decode, fromBase64(base64), size).json,
    [base64, schema],
  );
  if (!base64) return <i class="faint">{base64 === undefined ? "none" : "empty"}</i>;
  const bytes = fromBase64(base64.slice(0, most));
  return (
    <bdi class="mono">
      {json?.slice(0, most) ?? readable(bytes, base64.length > most) ?? (
        <>
          <span class="chip">hex</span> {hex(bytes)}
        </>
      )}
    </bdi>
  );
}

export function Payload({ name, base64, schema }: { name: string; base64?: string; schema?: Schema }) {
  const { bytes, cut, views, usual, format, json, note } = useMemo(
    () => viewsOf(base64 ?? "", schema),
    [base64, schema],
  );
  const [view, setView] = useState(usual);
  const content = useMemo(() => views[view]?.(), [views, view]);
  if (!base64)
    return (
      <div>
        <h3>{name}</h3>
        <Preview base64={base64} />
      </div>
    );
  return (
    <div>
      <div class="actions">
        <h3>{name}</h3>
        <Segments label={`${name} as`} options={Object.keys(views)} value={view} choose={setView} />
        <Copy
          label={`Copy ${name.toLowerCase()}`}
          text={() => (view === format && json) || (view === "Hex" ? hex(bytes) : new TextDecoder().decode(bytes))}
        />
      </div>
      <section class={`payload ${view.toLowerCase()}`} aria-label={name} tabIndex={0}>
        <pre>{content}</pre>
      </section>
      {cut && <small>The first {size(SHOWN_BYTES)} are shown. Download to see the rest.</small>}
      {note && <Note text={note} />}
    </div>
  );
}

const coloured = (tokens: Token[] | null) =>
  tokens && tokens.length > MOST_COLOURED
    ? tokens.map(({ text }) => text).join("")
    : tokens?.map(({ kind, text }, index) => (
        <span key={index} class={`json-${kind}`}>
          {text}
        </span>
      ));

function noteOn(bytes: Uint8Array, schema?: Schema, why?: string) {
  if (schema) return why && `the ${schema.format} schema does not match: ${why}`;
  return isSingleObject(bytes) && "this is Avro: give its schema under Schemas, above the list of records";
}

function viewsOf(base64: string, schema?: Schema) {
  const bytes = fromBase64(base64);
  const shown = bytes.subarray(0, SHOWN_BYTES);
  const cut = shown.length < bytes.length;
  const text = readable(shown, cut);
  const tokens = text ? jsonTokens(text) : null;
  const { format, decode } = schema ?? { format: "Protobuf", decode: protobufByNumbers };
  const { json, why } = schema || text === null ? decoded(decode, shown, bytes.length) : {};
  const views: Record<string, () => preact.ComponentChildren> = {
    ...(json && { [format]: () => coloured(jsonTokens(json)) ?? json }),
    ...(tokens && { JSON: () => coloured(tokens) }),
    Text: () => text ?? new TextDecoder().decode(shown),
    Hex: () => hexDump(shown),
  };
  // Without a schema, Protobuf is a guess.
  const usual = (schema && json && format) || (tokens && "JSON") || (text === null ? "Hex" : "Text");
  return { bytes, cut, views, usual, format, json, note: noteOn(bytes, schema, why) };
}

export function Copy({ label, text }: { label: string; text: () => string }) {
  const [outcome, setOutcome] = useState("");
  const run = async () => {
    setOutcome(
      await copy(text()).then(
        () => "Copied",
        () => "Not allowed",
      ),
    );
    setTimeout(() => setOutcome(""), 2000);
  };
  return (
    <button type="button" class="copy" aria-live="polite" onClick={run}>
      {outcome || label}
    </button>
  );
}

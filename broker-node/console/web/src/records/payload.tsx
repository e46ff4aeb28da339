// A key or a value, in a line or in full. It becomes text nodes, never markup.
import { useMemo, useState } from "preact/hooks";
import { size } from "../core/format.ts";
import { isSingleObject } from "../decode/avro.ts";
import { protobufByNumbers } from "../decode/protobuf.ts";
import type { Schema } from "../decode/registered.ts";
import { Segments } from "../ui/fields.tsx";
import { Note, Revealed } from "../ui/parts.tsx";
import { fromBase64, hexDump, jsonTokens, readable, type Token } from "./bytes.ts";
import { decoded, type Reading, schemaFor, textOf } from "./decoding.ts";
import { copy } from "./export.ts";
import { FORMATS, type Format, fits, guessFormat } from "./formats.ts";

const PREVIEW_CHARACTERS = 320;
const SHOWN_BYTES = 1 << 20;
const MOST_COLOURED = 10_000;

export function Preview({
  base64,
  most = PREVIEW_CHARACTERS,
  size = 0,
  reading,
  content,
}: {
  base64?: string;
  most?: number;
  size?: number;
  reading?: Reading;
  /** A value, whose line breaks and spaces need no symbols. */
  content?: boolean;
}) {
  const { text, label } = useMemo(() => textOf(fromBase64(base64 ?? ""), size, reading), [base64, reading]);
  if (!base64) return <i class="faint">{base64 === undefined ? "none" : "empty"}</i>;
  return (
    <bdi class="mono">
      {label && (
        <>
          <span class="chip">{label}</span>{" "}
        </>
      )}
      <Revealed text={text.slice(0, most)} content={content} />
    </bdi>
  );
}

export function Payload({ name, base64, reading }: { name: string; base64?: string; reading: Reading }) {
  const { cut, views, usual, copied, note, id } = useMemo(
    () => viewsOf(base64 ?? "", reading, name !== "Key"),
    [base64, reading],
  );
  const [chosen, setView] = useState("");
  const view = chosen in views ? chosen : usual;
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
        {id && <span class="chip">schema id {id}</span>}
        <Segments label={`${name} as`} options={Object.keys(views)} value={view} choose={setView} />
        <Copy label={`Copy ${name.toLowerCase()}`} text={() => copied(view)} />
      </div>
      <section class={`payload ${view.toLowerCase()}`} aria-label={name} tabIndex={0}>
        <pre>{content}</pre>
      </section>
      {cut && <small>The first {size(SHOWN_BYTES)} are shown. Download to see the rest.</small>}
      {note && <Note text={note} />}
    </div>
  );
}

const coloured = (tokens: Token[] | null, content: boolean) =>
  tokens && tokens.length > MOST_COLOURED ? (
    <Revealed text={tokens.map(({ text }) => text).join("")} content />
  ) : (
    tokens?.map(({ kind, text }, index) => (
      <span key={index} class={`json-${kind}`}>
        {kind === "mark" ? text : <Revealed text={text} content={content} />}
      </span>
    ))
  );

function noteOn(bytes: Uint8Array, schema?: Schema, why?: string) {
  if (schema) return why && `the ${schema.format} schema does not match: ${why}`;
  return isSingleObject(bytes) && "this is Avro: give its schema under Schemas, above the list of records";
}

const titleOf = ({ name }: Format) => name.replace(/^./, (first) => first.toUpperCase());

function viewsOf(base64: string, reading: Reading, content: boolean) {
  const bytes = fromBase64(base64);
  const chosen = reading.format;
  const schema = schemaFor(bytes, reading);
  const shown = bytes.subarray(0, SHOWN_BYTES);
  const cut = shown.length < bytes.length;
  const text = readable(shown, cut);
  const tokens = text ? jsonTokens(text) : null;
  const { format, decode } = schema ?? { format: "Protobuf", decode: protobufByNumbers };
  const { json, why, ambiguity } = schema || text === null ? decoded(decode, shown, bytes.length) : {};
  const binary = [FORMATS.int, FORMATS.long, FORMATS.uuid, FORMATS.base64].filter(
    (each) => fits(each, bytes) && (text === null || each === chosen),
  );
  const views: Record<string, () => preact.ComponentChildren> = {
    ...(json && { [format]: () => coloured(jsonTokens(json), content) ?? <Revealed text={json} content={content} /> }),
    ...(tokens && { JSON: () => coloured(tokens, content) }),
    Text: () => <Revealed text={text ?? FORMATS.text.print(shown)} content={content} />,
    Hex: () => hexDump(shown),
    ...Object.fromEntries(binary.map((each) => [titleOf(each), () => each.print(shown)])),
  };
  const preferred = chosen ?? (schema && json ? undefined : guessFormat(bytes));
  // Without a schema, Protobuf is a guess.
  const otherwise = (schema && json && format) || (tokens && "JSON") || (text === null ? "Hex" : "Text");
  const usual = preferred && titleOf(preferred) in views ? titleOf(preferred) : otherwise;
  const copied = (view: string) =>
    (view === format && json) ||
    ([FORMATS.hex, ...binary].find((each) => titleOf(each) === view) ?? FORMATS.text).print(bytes);
  return { cut, views, usual, copied, note: ambiguity ?? noteOn(bytes, schema, why), id: schema?.id };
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

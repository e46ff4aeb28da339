// Bytes, which travel as Base64, as text, JSON and hex.
function fromBase64Slowly(base64: string): Uint8Array<ArrayBuffer> {
  const text = atob(base64);
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}

/** Browsers before Chrome 140 and Safari 18.2 lack the built-in function. */
export const fromBase64 = (Uint8Array as { fromBase64?: typeof fromBase64Slowly }).fromBase64 ?? fromBase64Slowly;

/** The number of bytes in padded Base64. */
export const sizeOf = (base64 = "") =>
  (base64.length / 4) * 3 - Number(base64.endsWith("=")) - Number(base64.endsWith("=="));

export const toBase64 = (bytes: Uint8Array) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
export const encoded = (text: string) => toBase64(new TextEncoder().encode(text));

const strictDecoder = () => new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
/** Only for whole texts: a decoder keeps the end of a cut one for its next call. */
const DECODER = strictDecoder();

/** Null if they are no UTF-8. What was `cut` may end inside a character. */
export function utf8(bytes: Uint8Array, cut = false): string | null {
  try {
    return cut ? strictDecoder().decode(bytes, { stream: true }) : DECODER.decode(bytes);
  } catch {
    return null;
  }
}

/** Null for binary: small numbers are valid UTF-8 too, but have control characters. */
export function readable(bytes: Uint8Array, cut = false): string | null {
  const text = utf8(bytes, cut);
  return text === null || /[^\P{Cc}\t\r\n]/u.test(text) ? null : text;
}

export const hex = (bytes: Uint8Array) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");

export function fromHex(text: string): Uint8Array | null {
  const digits = text.replace(/\s/g, "");
  return digits.length % 2 || /[^\da-f]/i.test(digits)
    ? null
    : Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
}

export function hexDump(bytes: Uint8Array): string {
  return Array.from({ length: Math.ceil(bytes.length / 16) }, (_, line) => {
    const part = bytes.subarray(16 * line, 16 * line + 16);
    const letters = String.fromCharCode(...part).replace(/[^ -~]/g, ".");
    return `${(16 * line).toString(16).padStart(6, "0")}  ${hex(part).padEnd(47)}  ${letters}`;
  }).join("\n");
}

export interface Token {
  kind: "name" | "string" | "literal" | "mark";
  text: string;
}

const DEEPEST_INDENT = 20;

/** An object or array, indented; null for other text. Values stay as they were written, so no digit of an id is lost. */
export function jsonTokens(text: string): Token[] | null {
  try {
    if (typeof JSON.parse(text) !== "object") return null;
  } catch {
    return null;
  }
  let depth = 0;
  const line = (step: number) => {
    depth += step;
    return `\n${"  ".repeat(Math.min(depth, DEEPEST_INDENT))}`;
  };
  return (text.match(/"[^"\\]*(?:\\.[^"\\]*)*"|\{}|\[]|[{}[\],:]|[^\s{}[\],:]+/g) ?? []).map(
    (part, index, all): Token => {
      if (part === "{" || part === "[") return { kind: "mark", text: part + line(1) };
      if (part === "}" || part === "]") return { kind: "mark", text: line(-1) + part };
      if (part === ",") return { kind: "mark", text: part + line(0) };
      if (part === ":") return { kind: "mark", text: ": " };
      if (!part.startsWith('"')) return { kind: "literal", text: part };
      return { kind: all[index + 1] === ":" ? "name" : "string", text: part };
    },
  );
}

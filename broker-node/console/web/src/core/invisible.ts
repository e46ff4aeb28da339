// Characters that have no glyph, look like a space, or reorder the text around them.
const HIDDEN = "[\\p{Cc}\\p{Cf}\\p{Default_Ignorable_Code_Point}\\u2800]|[^\\P{Z} ]";
/** A single space between words is visible. */
const IN_NAMES = new RegExp(`(${HIDDEN}|(?<=^| ) | (?= |$))`, "u");
/** Content has its own line breaks and indentation, and emoji and several scripts need joiners. */
const IN_CONTENT = /([\p{Bidi_Control}\u200b\u2060\ufeff])/u;

const SYMBOLS: Record<string, string> = { " ": "␣", "\t": "\\t", "\n": "\\n", "\r": "\\r" };

export interface Piece {
  text: string;
  /** Present if the text stands for an invisible character. */
  codePoint?: string;
}

/** Replaces invisible characters by symbols: all of them in a key or name, and only the deceptive ones in content. */
export const reveal = (text: string, content = false): Piece[] =>
  text.split(content ? IN_CONTENT : IN_NAMES).flatMap((part, index) => {
    if (index % 2 === 0) return part ? [{ text: part }] : [];
    const codePoint = `U+${part.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0")}`;
    return [{ text: SYMBOLS[part] ?? codePoint, codePoint }];
  });

import type { LetterRow } from "../protos.d.ts";
import { Preview } from "../records/payload.tsx";
import { useDecoding } from "../records/topic-decoding.tsx";
import { Badge, Name, Time } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";
import { SourceLink } from "./details.tsx";
import { idOf } from "./letter.ts";

const KEY_CHARACTERS = 48;

/** `java.io.IOException: disk` becomes `IOException: disk`. */
const withoutPackage = (error: string) => error.replace(/^(\w+\.)+/, "");

interface Props {
  letters: LetterRow[];
  /** The topic whose schemas and formats the context provides. */
  decodedTopic: string;
  selected: LetterRow[];
  toggle: (id: string) => void;
  open: (letter: LetterRow) => void;
}

export function LetterTable({ letters, decodedTopic, selected, toggle, open }: Props) {
  const { decoding } = useDecoding();
  const select = (letter: LetterRow) =>
    letter.resolved ? (
      <Badge tone="good">resolved</Badge>
    ) : (
      <input
        type="checkbox"
        aria-label={`Select ${idOf(letter)}`}
        checked={selected.includes(letter)}
        onChange={() => toggle(idOf(letter))}
      />
    );
  const error = (letter: LetterRow) => (
    <>
      <button type="button" class="link" onClick={() => open(letter)}>
        {withoutPackage(letter.exception) || letter.reason}: {letter.message}
      </button>
      {letter.cause && <small>caused by {withoutPackage(letter.cause)}</small>}
    </>
  );
  const key = (letter: LetterRow) => (
    <Preview
      base64={letter.key}
      size={letter.keySize}
      most={KEY_CHARACTERS}
      reading={letter.sourceTopic === decodedTopic ? decoding.key : undefined}
    />
  );
  const columns: Column<LetterRow>[] = [
    { title: "Selection", kind: "controls", cell: select },
    { title: "ID", kind: "minor", cell: idOf },
    { title: "Error", kind: "error", cell: error },
    { title: "Key", kind: "minor", cell: key },
    { title: "Original", kind: "minor", cell: (letter) => <SourceLink {...letter} /> },
    { title: "Group", kind: "name minor", cell: (letter) => <Name text={letter.group} /> },
    { title: "Failed", kind: "minor", cell: (letter) => <Time millis={letter.failedMillis} /> },
  ];
  return (
    <div class="letters">
      <Table label="Dead letters" rows={letters} columns={columns} name={idOf} />
    </div>
  );
}

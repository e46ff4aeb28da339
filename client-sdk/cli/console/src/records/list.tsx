// The records that a search has found.
import { useMemo, useState } from "preact/hooks";
import { localTime, size } from "../core/format";
import { isSingleObject } from "../decode/avro";
import type { FoundRecord } from "../protos";
import type { Topic } from "../topics/topic";
import { Dialog } from "../ui/dialog";
import { Note, Time } from "../ui/parts";
import { type Column, Table } from "../ui/table";
import { fromBase64 } from "./bytes";
import { PARTS, type Reading, readingFor, textOf } from "./decoding";
import { completed } from "./export";
import { Preview } from "./payload";
import { permanentLink, RecordView } from "./record";
import { useDecoding } from "./topic-decoding";

const NOTABLE_DELAY_MILLIS = 60_000;

/** The list is ordered by append time, so it shows that. A create time that is clearly different stands below. */
const times = ({ appendMillis, createMillis }: FoundRecord) => (
  <>
    <Time millis={appendMillis} />
    {Math.abs(Number(appendMillis) - Number(createMillis)) > NOTABLE_DELAY_MILLIS && (
      <small>created {localTime(createMillis)}</small>
    )}
  </>
);

/** The width of the longest key in characters, with its label. */
const keyWidth = (records: FoundRecord[], reading: Reading) =>
  records.reduce((widest, { key, keySize, headers }) => {
    const { text, label } = textOf(fromBase64(key ?? ""), keySize, readingFor(reading, "key", { headers }));
    return Math.max(widest, text.length + (label ? label.length + 4 : 0));
  }, 0);

export function RecordTable({ topic, records }: { topic: Topic; records: FoundRecord[] }) {
  const { decoding } = useDecoding();
  const [opened, setOpened] = useState<FoundRecord>();
  const width = useMemo(() => keyWidth(records, decoding.key), [records, decoding]);
  const needsSchema = PARTS.some(
    (part) =>
      !decoding[part].schema &&
      !decoding[part].format &&
      records.some((record) => isSingleObject(fromBase64(record[part]?.slice(0, 16) ?? ""))),
  );
  const open = (event: MouseEvent, record: FoundRecord) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    setOpened(record);
  };
  const columns: Column<FoundRecord>[] = [
    { title: "Appended", cell: times },
    { title: "Partition", kind: "number", cell: (record) => record.partition },
    {
      title: "Offset",
      kind: "number",
      cell: (record) => (
        <a href={permanentLink(topic, record)} onClick={(event) => open(event, record)}>
          {record.offset}
        </a>
      ),
    },
    {
      title: "Key",
      cell: (record) => (
        <Preview base64={record.key} size={record.keySize} reading={readingFor(decoding.key, "key", record)} />
      ),
    },
    {
      title: "Value",
      cell: (record) => (
        <Preview base64={record.value} size={record.valueSize} reading={readingFor(decoding.value, "value", record)} />
      ),
    },
    { title: "Size", kind: "number minor", cell: (record) => size(record.keySize + record.valueSize) },
  ];
  return (
    <>
      {needsSchema && <Note text="These records are in Avro. To read them, paste their schema under Schemas." />}
      <div class="records" style={{ "--key-characters": String(width) }}>
        <Table
          label="Records"
          rows={records}
          columns={columns}
          name={(record) => `${record.partition}/${record.offset}`}
          pageSize={records.length}
        />
      </div>
      {opened && (
        <Dialog
          title={`Partition ${opened.partition}, offset ${opened.offset}`}
          kind="drawer"
          close={() => setOpened(undefined)}
        >
          <RecordView topic={topic} read={(signal) => completed(topic, opened, signal)} />
        </Dialog>
      )}
    </>
  );
}

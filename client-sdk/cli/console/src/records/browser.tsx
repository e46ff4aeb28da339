// What is in my topic?
import { useEffect, useMemo, useState } from "preact/hooks";
import { Failure } from "../core/api";
import { count, fieldTime, plural, size } from "../core/format";
import { go, link, type Query } from "../core/route";
import type { FoundRecord } from "../protos";
import type { Topic } from "../topics/topic";
import { Dialog } from "../ui/dialog";
import { Field, SearchField, Segments, valuesOf } from "../ui/fields";
import { Empty, Loading, Note, Problem, Time } from "../ui/parts";
import { type Column, Table } from "../ui/table";
import { completed, jsonLine, save } from "./export";
import { Preview } from "./payload";
import { PRODUCED } from "./produce";
import { permanentLink, RecordView } from "./record";
import { Schemas, schemaOf } from "./schemas";
import { type Found, following, NOTHING, type Source, searching } from "./source";

const PAGE = 50;

interface Props {
  topic: Topic;
  query: Query;
}

export function RecordBrowser({ topic, query }: Props) {
  const [round, setRound] = useState(0);
  const again = () => setRound((last) => last + 1);
  useEffect(() => {
    if (query.order !== "Live") addEventListener(PRODUCED, again);
    return () => removeEventListener(PRODUCED, again);
  }, [query.order]);
  const search = (next: Query) => (link([], next) === link([], query) ? again() : go(["topics", topic.name], next));
  return (
    <div class="card">
      <Filters query={query} search={search} />
      <Results key={link([round], query)} topic={topic} query={query} again={again} />
    </div>
  );
}

function Filters({ query, search }: { query: Query; search: (query: Query) => void }) {
  const [form, setForm] = useState<HTMLFormElement | null>(null);
  const live = query.order === "Live";
  // The fields follow the address, as when one goes back.
  useEffect(() => form?.reset(), [link([], query)]);
  const send = (order = query.order) => {
    if (!form?.reportValidity()) return;
    const values = valuesOf(form);
    const millis = (name: string) => values(name) && String(new Date(values(name)).getTime());
    search({
      order,
      text: values("text"),
      key: values("key"),
      partition: values("partition"),
      offset: values("offset"),
      since: millis("since"),
      until: millis("until"),
    });
  };
  return (
    <form
      ref={setForm}
      onSubmit={(event) => {
        event.preventDefault();
        send();
      }}
    >
      <div class="toolbar">
        <SearchField label="Text in key, value or headers" name="text" defaultValue={query.text ?? ""} />
        <Segments label="Order" options={["Newest", "Oldest", "Live"]} value={query.order ?? "Newest"} choose={send} />
        <button type="submit">Search</button>
      </div>
      <div class="filters">
        <Field label="Exact key" name="key" placeholder="any" defaultValue={query.key ?? ""} />
        <Field
          label="Partition"
          name="partition"
          type="number"
          min={0}
          placeholder="all"
          defaultValue={query.partition ?? ""}
        />
        <Field
          label="From offset"
          name="offset"
          type="number"
          min={0}
          placeholder="any"
          disabled={live}
          defaultValue={query.offset ?? ""}
        />
        <Field
          label="Created since"
          name="since"
          type="datetime-local"
          step={1}
          disabled={live}
          defaultValue={query.since ? fieldTime(query.since) : ""}
        />
        <Field
          label="Created before"
          name="until"
          type="datetime-local"
          step={1}
          disabled={live}
          defaultValue={query.until ? fieldTime(query.until) : ""}
        />
      </div>
    </form>
  );
}

type Phase = "running" | "stopped" | "done";

function useSource(source: Source) {
  const [found, setFound] = useState(NOTHING);
  const [wanted, setWanted] = useState(PAGE);
  const [phase, setPhase] = useState<Phase>("running");
  const [failure, setFailure] = useState<Failure>();
  useEffect(() => {
    if (phase !== "running") return;
    const running = new AbortController();
    const end = (thrown?: unknown) => {
      if (running.signal.aborted) return;
      if (thrown) setFailure(Failure.of(thrown));
      setPhase(thrown ? "stopped" : "done");
    };
    setFailure(undefined);
    source(wanted, running.signal, setFound).then(end, end);
    return () => running.abort();
  }, [phase, wanted]);
  const more = () => {
    setWanted(wanted + PAGE);
    setPhase("running");
  };
  return { found, phase, failure, setPhase, setFailure, more };
}

function status(found: Found, phase: Phase, live: boolean): string {
  const records = plural(found.records.length, "record");
  if (live && phase === "running")
    return found === NOTHING ? "Finding the end" : "Following: the newest 100 records from now on";
  if (live) return `Stopped with ${records}`;
  if (phase === "done")
    return found.more ? `${records} so far` : `${records}, search complete: ${count(found.scanned)} scanned`;
  return `${phase === "running" ? "Searching" : "Stopped"} at ${Math.floor(100 * found.progress)} %: ${records} among ${count(found.scanned)}`;
}

function Results({ topic, query, again }: Props & { again: () => void }) {
  const live = query.order === "Live";
  const { found, phase, failure, setPhase, setFailure, more } = useSource(
    useMemo(() => (live ? following : searching)(topic, query), []),
  );
  const running = phase === "running";
  return (
    <>
      <div class="outcome">
        <progress aria-label="Search progress" value={found.progress} hidden={live || phase === "done"} />
        <span role="status" aria-busy={running && !live} class={live && running ? "live" : ""}>
          {status(found, phase, live)}
        </span>
        {phase !== "done" && (
          <button type="button" onClick={() => setPhase(running ? "stopped" : "running")}>
            {running ? "Stop" : "Continue"}
          </button>
        )}
        <Schemas topic={topic.name} changed={again} />
        <Download topic={topic} records={found.records} fail={setFailure} />
      </div>
      {failure && <Problem failure={failure} />}
      {found.notes.map((note) => (
        <Note key={note} text={note} />
      ))}
      <RecordTable topic={topic} records={found.records} />
      {found.records.length === 0 && phase !== "stopped" && <NoRecords query={query} running={running} />}
      {!live && found.more && found.records.length >= PAGE && (
        <div class="foot">
          <button type="button" aria-busy={running} onClick={more}>
            Show more
          </button>
        </div>
      )}
    </>
  );
}

function NoRecords({ query: { order, ...filters }, running }: { query: Query; running: boolean }) {
  if (order === "Live") return <Empty title="Waiting for records">They appear here as they are committed.</Empty>;
  if (running) return <Loading />;
  return Object.keys(filters).length ? (
    <Empty title="No record matches">Try with fewer conditions.</Empty>
  ) : (
    <Empty title="No records">
      Produce one here, or many with <code>thalweg produce</code>.
    </Empty>
  );
}

function RecordTable({ topic, records }: { topic: Topic; records: FoundRecord[] }) {
  const [opened, setOpened] = useState<FoundRecord>();
  const open = (event: MouseEvent, record: FoundRecord) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    setOpened(record);
  };
  const columns: Column<FoundRecord>[] = [
    { title: "Created", cell: (record) => <Time millis={record.createMillis} /> },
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
      cell: (record) => <Preview base64={record.key} size={record.keySize} schema={schemaOf(topic.name, "key")} />,
    },
    {
      title: "Value",
      cell: (record) => (
        <Preview base64={record.value} size={record.valueSize} schema={schemaOf(topic.name, "value")} />
      ),
    },
    { title: "Size", kind: "number minor", cell: (record) => size(record.keySize + record.valueSize) },
  ];
  return (
    <>
      <div class="records">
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

function Download({
  topic,
  records,
  fail,
}: {
  topic: Topic;
  records: FoundRecord[];
  fail: (failure: Failure) => void;
}) {
  const [busy, setBusy] = useState(false);
  const shown = useMemo(() => new AbortController(), []);
  useEffect(() => () => shown.abort(), []);
  const download = async () => {
    setBusy(true);
    try {
      const lines = [];
      for (const record of records) lines.push(`${jsonLine(topic, await completed(topic, record, shown.signal))}\n`);
      save(`${topic.name}.jsonl`, lines);
    } catch (thrown) {
      fail(Failure.of(thrown));
    }
    setBusy(false);
  };
  return (
    <button type="button" disabled={records.length === 0} aria-busy={busy} onClick={() => busy || download()}>
      Download
    </button>
  );
}

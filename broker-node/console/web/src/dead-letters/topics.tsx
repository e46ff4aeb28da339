// Which topics hold dead letters? A listener can name any topic, so the page goes by the customary names.
import { call } from "../core/api.ts";
import { usePoll } from "../core/poll.ts";
import { go, link } from "../core/route.ts";
import { recordsText, sizeText, useUsage, type WithUsage, withUsage } from "../topics/usage.ts";
import { Field, valuesOf } from "../ui/fields.tsx";
import { Empty, Heading, Loaded, Name } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";
import { holdsDeadLetters } from "./letter.ts";

const COLUMNS: Column<WithUsage>[] = [
  {
    title: "Topic",
    kind: "name",
    value: (row) => row.name,
    cell: (row) => (
      <a href={link(["dead-letters", row.name])}>
        <Name text={row.name} />
      </a>
    ),
  },
  { title: "Letters, including resolved", kind: "number", value: (row) => row.usage?.records ?? -1, cell: recordsText },
  { title: "Size", kind: "number minor", value: (row) => row.usage?.bytes ?? -1, cell: sizeText },
];

export function DeadLetterTopics() {
  const list = usePoll(async (signal) => (await call("ConsoleService/ListTopics", {}, signal)).topics, 5000);
  const usage = useUsage();
  return (
    <>
      <Heading title="Dead letters" about="Records that listeners and queues failed to process" />
      <div class="card">
        <Loaded from={list}>
          {(all) => (
            <Table
              label="Dead-letter topics"
              rows={withUsage(all.filter(holdsDeadLetters), usage.data)}
              columns={COLUMNS}
              name={(row) => row.name}
              empty={
                <Empty title="No dead-letter topics found">
                  A listener names its topic with <code>deadLetters</code>.
                </Empty>
              }
            />
          )}
        </Loaded>
        <form
          class="foot other-topic"
          onSubmit={(event) => {
            event.preventDefault();
            go(["dead-letters", valuesOf(event.currentTarget)("topic").trim()]);
          }}
        >
          <Field label="Topics without dead, dlq or dlt in their name" name="topic" placeholder="topic name" required />
          <button type="submit">Open</button>
        </form>
      </div>
    </>
  );
}

// One dead letter: the failure, and the record.
import { usePoll } from "../core/poll.ts";
import { link } from "../core/route.ts";
import type { FoundRecord, LetterRow } from "../protos.d.ts";
import { readRecord } from "../records/export.ts";
import { Copy } from "../records/payload.tsx";
import { Content } from "../records/record.tsx";
import { loadSchemas } from "../records/registry.ts";
import { WithDecoding } from "../records/topic-decoding.tsx";
import { describeTopic } from "../topics/topic.ts";
import { type Children, Loaded, Name, Note, Time } from "../ui/parts.tsx";
import { splitHeaders } from "./letter.ts";

export const SourceLink = ({ sourceTopic, sourcePartition, sourceOffset }: LetterRow) => (
  <a href={link(["topics", sourceTopic, "records", sourcePartition, sourceOffset])}>
    <Name text={`${sourceTopic}-${sourcePartition}@${sourceOffset}`} />
  </a>
);

const Fact = ({ name, children }: Children & { name: string }) => (
  <div>
    <dt>{name}</dt>
    <dd>{children}</dd>
  </div>
);

export function LetterDetails({ topic, letter }: { topic: string; letter: LetterRow }) {
  const stored = usePoll<FoundRecord>(async (signal, last) => {
    const record =
      last ?? (await readRecord(await describeTopic(topic, signal), letter.partition, Number(letter.offset), signal));
    await loadSchemas(letter.sourceTopic, [record]);
    return record;
  }, Number.POSITIVE_INFINITY);
  return (
    <div class="body record">
      <div class="note bad">
        <strong>{letter.exception || letter.reason}</strong>
        <p>{letter.message}</p>
        {letter.cause && <p>Root cause: {letter.cause}</p>}
      </div>
      <dl class="facts">
        <Fact name="Failed">
          <Time millis={letter.failedMillis} />
        </Fact>
        <Fact name="Original">
          <SourceLink {...letter} />
        </Fact>
        <Fact name="Group">{letter.group}</Fact>
        <Fact name="Reason">{letter.reason}</Fact>
        <Fact name="Attempts">{letter.attempts}</Fact>
      </dl>
      <Loaded from={stored}>{(record) => <Stored letter={letter} record={record} />}</Loaded>
    </div>
  );
}

function Stored({ letter, record }: { letter: LetterRow; record: FoundRecord }) {
  const { original, trace } = splitHeaders(record.headers);
  return (
    <>
      {trace && (
        <div>
          <div class="actions">
            <h3>Stack trace</h3>
            <Copy label="Copy trace" text={() => trace} />
          </div>
          <section class="payload trace" aria-label="Stack trace" tabIndex={0}>
            <pre>{trace}</pre>
          </section>
        </div>
      )}
      {letter.reference ? (
        <Note text="this letter has no copy of the record; open the original" />
      ) : (
        <WithDecoding topic={letter.sourceTopic}>
          <Content record={record} headers={original} />
        </WithDecoding>
      )}
    </>
  );
}

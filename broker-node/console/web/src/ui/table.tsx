// A table that sorts and filters any number of rows, and renders a page of them.
import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { count } from "../core/format.ts";
import { SearchField } from "./fields.tsx";
import { Empty, Name } from "./parts.tsx";

export interface Column<T> {
  title: string;
  /** What it is sorted by, and what it shows unless there is a `cell`. */
  value?: (row: T) => string | number;
  cell?: (row: T) => ComponentChildren;
  /** Classes: `number` aligns right, `minor` is left out on a narrow screen, `controls` has no visible title. */
  kind?: string;
}

interface Props<T> {
  label: string;
  rows: T[];
  columns: Column<T>[];
  /** Unique; the filter looks into it. */
  name: (row: T) => string;
  filter?: boolean;
  empty?: ComponentChildren;
  pageSize?: number;
}

const collator = new Intl.Collator("en", { numeric: true });
const compare = (a: string | number, b: string | number) =>
  typeof a === "number" && typeof b === "number" ? a - b : collator.compare(String(a), String(b));

export function Table<T>({ label, rows, columns, name, filter, empty, pageSize = 50 }: Props<T>) {
  const [text, setText] = useState("");
  const [order, setOrder] = useState({ column: 0, sign: 1 });
  const [wanted, setWanted] = useState(0);
  const sorted = useMemo(() => {
    const value = columns[order.column]?.value;
    return value ? rows.toSorted((a, b) => order.sign * compare(value(a), value(b))) : rows;
  }, [rows, order]);
  if (rows.length === 0) return <>{empty}</>;

  const matching = text ? sorted.filter((row) => name(row).toLowerCase().includes(text.trim().toLowerCase())) : sorted;
  const first = wanted < matching.length ? wanted : 0;
  const sortBy = (column: number) => {
    const usual = columns[column]?.kind?.includes("number") ? -1 : 1;
    setOrder({ column, sign: order.column === column ? -order.sign : usual });
    setWanted(0);
  };
  const filterBy = (next: string) => {
    setText(next);
    setWanted(0);
  };
  return (
    <>
      {filter && (
        <div class="toolbar">
          <SearchField
            label={`Filter ${label.toLowerCase()}`}
            onInput={(event) => filterBy(event.currentTarget.value)}
          />
        </div>
      )}
      <section class="scroll" aria-label={label} tabIndex={0}>
        <table>
          <thead>
            <tr>
              {columns.map((column, index) => (
                <Title
                  key={`${column.kind} ${column.title}`}
                  column={column}
                  sign={index === order.column ? order.sign : 0}
                  sort={() => sortBy(index)}
                />
              ))}
            </tr>
          </thead>
          <tbody>
            {matching.slice(first, first + pageSize).map((row) => (
              <tr key={name(row)}>
                {columns.map((column) => (
                  <Cell key={`${column.kind} ${column.title}`} column={column} row={row} />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </section>
      {matching.length === 0 && <Empty title="Nothing matches">Try a shorter part of the name.</Empty>}
      {matching.length > pageSize && <Pager first={first} size={pageSize} all={matching.length} showFrom={setWanted} />}
    </>
  );
}

function Cell<T>({ column: { kind, cell, value }, row }: { column: Column<T>; row: T }) {
  const content = (cell ?? value)?.(row);
  return (
    <td class={kind}>{typeof content === "string" && kind?.includes("name") ? <Name text={content} /> : content}</td>
  );
}

function Title<T>({ column, sign, sort }: { column: Column<T>; sign: number; sort: () => void }) {
  const direction = sign > 0 ? "ascending" : "descending";
  return (
    <th scope="col" class={column.kind} aria-sort={sign && column.value ? direction : undefined}>
      {column.value ? (
        <button type="button" onClick={sort}>
          {column.title}
        </button>
      ) : (
        <span class={column.kind === "controls" ? "unseen" : ""}>{column.title}</span>
      )}
    </th>
  );
}

const Pager = ({
  first,
  size,
  all,
  showFrom,
}: {
  first: number;
  size: number;
  all: number;
  showFrom: (first: number) => void;
}) => (
  <div class="foot">
    <span role="status">
      {count(first + 1)}–{count(Math.min(all, first + size))} of {count(all)}
    </span>
    <button type="button" disabled={first === 0} onClick={() => showFrom(first - size)}>
      Previous
    </button>
    <button type="button" disabled={first + size >= all} onClick={() => showFrom(first + size)}>
      Next
    </button>
  </div>
);

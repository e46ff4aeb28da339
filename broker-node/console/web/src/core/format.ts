// Numbers and times for people.
const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const short = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const local = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium" });

export const count = (value: number | string) => whole.format(Number(value));
export const compact = (value: number) => short.format(value);
export const plural = (value: number, noun: string) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;
export const sum = <T>(items: T[], of: (item: T) => number | string) =>
  items.reduce((total, item) => total + Number(of(item)), 0);

function scaled(value: number, units: [name: string, size: number][]): string {
  const [name, size] = units.findLast(([, size], index) => index === 0 || value >= size) ?? ["", 1];
  const amount = value / size;
  return `${amount >= 100 ? count(amount) : Number(amount.toFixed(1))} ${name}`;
}

export const size = (bytes: number | string) =>
  scaled(
    Number(bytes),
    ["B", "KiB", "MiB", "GiB", "TiB"].map((name, power) => [name, 1024 ** power]),
  );
export const duration = (millis: number | string) =>
  scaled(Number(millis), [
    ["ms", 1],
    ["s", 1e3],
    ["min", 6e4],
    ["h", 36e5],
    ["d", 864e5],
  ]);

/** A producer may give a record any time, also one that no calendar has. */
function dated(millis: number | string, write: (date: Date) => string): string {
  const date = new Date(Number(millis));
  return Number.isNaN(date.getTime()) ? String(millis) : write(date);
}

export const localTime = (millis: number | string) => dated(millis, local.format);
export const exactTime = (millis: number | string) => dated(millis, (date) => date.toISOString());

/** As a field of the type datetime-local takes it. */
export const fieldTime = (millis: string) =>
  dated(millis, (date) => exactTime(date.getTime() - date.getTimezoneOffset() * 6e4).slice(0, 19));

/** A constant of the protos as the command line writes it: `alter-configs`. */
export const word = (constant: string, prefix: string) =>
  constant
    .slice(prefix.length + 1)
    .toLowerCase()
    .replaceAll("_", "-");

/** The largest number of 64 bits, which settings of compaction have for "never". */
const ENDLESS = "9223372036854775807";

/** A restore suspends a retention limit by adding this number to it. */
const HOLD = 7e15;

/** The value of a topic's setting, with its unit. */
export function setting(name: string, value: string): string {
  if (value === "-1" || value === ENDLESS) return "no limit";
  const held = name.startsWith("retention.") ? Number(value) - HOLD : -1;
  if (held >= 0 && held < 1e15) return `${setting(name, String(held))}, on hold since a restore`;
  if (name.endsWith(".ms")) return duration(value);
  return name.endsWith(".bytes") ? size(value) : value;
}

/** The number in the largest unit that divides it, as one would type it; unchanged if none does. */
function exactly(value: string, units: [name: string, size: number][]): string {
  const number = Number(value);
  const unit = Number.isSafeInteger(number) && number > 0 && units.find(([, size]) => number % size === 0);
  return unit ? `${number / unit[1]}${unit[0]}` : value;
}

export const exactSize = (bytes: string) =>
  exactly(bytes, [
    ["GiB", 2 ** 30],
    ["MiB", 2 ** 20],
    ["KiB", 2 ** 10],
  ]);

/** The value of a topic's setting for an input field: `7d` for 604800000. */
export function withUnit(name: string, value: string): string {
  if (name.endsWith(".bytes")) return exactSize(value);
  if (!name.endsWith(".ms")) return value;
  return exactly(value, [
    ["d", 864e5],
    ["h", 36e5],
    ["m", 6e4],
    ["s", 1e3],
  ]);
}

// Calls to the broker that served the page. Their types are generated from the protos.
import type { Calls } from "../protos";

export type Request<M extends keyof Calls> = Partial<Calls[M]["request"]>;
export type Response<M extends keyof Calls> = Calls[M]["response"];

/** What went wrong and what to try, as the command line reports it. */
export class Failure extends Error {
  constructor(
    readonly reason: string,
    message: string,
    readonly remedy: string,
  ) {
    super(message);
  }

  static of(thrown: unknown): Failure {
    return thrown instanceof Failure
      ? thrown
      : new Failure("BROKEN", String(thrown), "reload the page; report the error if it persists");
  }
}

// Not a cookie: a browser would send that to every port of the host, and with the requests of other sites.
const SESSION = "thalweg.session";
export const SESSION_CHANGED = "thalweg-session";

// Another tab has logged in or out.
addEventListener("storage", ({ key }) => key === SESSION && dispatchEvent(new Event(SESSION_CHANGED)));

export function setSessionKey(key: string | null) {
  if (key) localStorage.setItem(SESSION, key);
  else localStorage.removeItem(SESSION);
  dispatchEvent(new Event(SESSION_CHANGED));
}

/** Makes the call once: a change is never repeated behind the user's back. */
export async function call<M extends keyof Calls>(
  method: M,
  request: Request<M> = {},
  signal?: AbortSignal,
): Promise<Response<M>> {
  const key = localStorage.getItem(SESSION);
  const { status, text } = await post(method, request, key, signal);
  if (status === 200) return JSON.parse(text);
  const failure = failureOf(status, text);
  if (failure.reason === "UNAUTHENTICATED" && key && key === localStorage.getItem(SESSION)) setSessionKey(null);
  throw failure;
}

async function post(method: string, request: object, key: string | null, signal?: AbortSignal) {
  // A broker closes every connection after 30 s, unless it stands still.
  const timeout = AbortSignal.timeout(35_000);
  try {
    const answer = await fetch(`console/api/${method}`, {
      method: "POST",
      headers: { "content-type": "application/json", ...(key && { authorization: `Bearer ${key}` }) },
      body: JSON.stringify(request),
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    });
    return { status: answer.status, text: await answer.text() };
  } catch {
    throw new Failure(
      "NO_ANSWER",
      `the broker at ${location.host} does not respond`,
      "check that it is running, or open the console of another broker",
    );
  }
}

function failureOf(status: number, text: string): Failure {
  try {
    const { error } = JSON.parse(text);
    return new Failure(error.reason, error.message, error.remedy);
  } catch {
    const message = text.trim().slice(0, 200) || `the response has status ${status}`;
    return status === 503
      ? new Failure("BUSY", message, "try again in a moment")
      : new Failure(`HTTP_${status}`, message, "use the command line for this");
  }
}

/** All pages of a list; `ask` gives the items of a page and the name of the next. */
export async function allPages<T>(ask: (page: string) => Promise<[T[], string]>): Promise<T[]> {
  const pages: T[][] = [];
  let page = "";
  do {
    const [items, next] = await ask(page);
    pages.push(items);
    page = next;
  } while (page);
  return pages.flat();
}

// All that says what is shown is in the fragment of the address, so every view has a link.
import { useEffect, useState } from "preact/hooks";

export type Query = Record<string, string | undefined>;

export interface Route {
  path: string[];
  query: Query;
}

export function link(path: (string | number)[], query: Query = {}): string {
  const search = String(
    new URLSearchParams(Object.entries(query).flatMap(([name, value]) => (value ? [[name, value]] : []))),
  );
  return `#/${path.map(encodeURIComponent).join("/")}${search && `?${search}`}`;
}

export function go(path: (string | number)[], query?: Query) {
  location.hash = link(path, query);
}

function current(): Route {
  const [path = "", search = ""] = location.hash.slice(2).split("?");
  try {
    return { path: path.split("/").map(decodeURIComponent), query: Object.fromEntries(new URLSearchParams(search)) };
  } catch {
    return { path: [path], query: {} };
  }
}

export function useRoute(): Route {
  const [route, setRoute] = useState(current);
  useEffect(() => {
    const follow = () => setRoute(current());
    follow();
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  return route;
}

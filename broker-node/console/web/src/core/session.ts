import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { SessionInfo } from "../protos.d.ts";

export const Session = createContext<SessionInfo | null>(null);

/** Who looks, and what this broker lets them do. Pages are rendered only once that is known. */
export function useSession(): SessionInfo {
  const session = useContext(Session);
  if (!session) throw new Error("a page was rendered without a session");
  return session;
}

// What the access page knows about its user and the cluster.
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import { call } from "../core/api.ts";
import type { WhoAmIResponse } from "../protos.d.ts";

export type Caller = WhoAmIResponse & { singleSignOn: boolean };

export const CallerContext = createContext<Caller | null>(null);

export function useCaller(): Caller {
  const caller = useContext(CallerContext);
  if (!caller) throw new Error("a part of the access page was rendered without its caller");
  return caller;
}

export async function describeCaller(signal: AbortSignal): Promise<Caller> {
  const [identity, login] = await Promise.all([
    call("AccessService/WhoAmI", {}, signal),
    call("AuthService/DescribeLogin", {}, signal),
  ]);
  return { ...identity, singleSignOn: !!login.issuer };
}

/** The broker's rule for creating tokens and setting passwords. */
export const mayCreateCredentials = ({ superUser, credential }: Caller) =>
  superUser ? credential !== "CREDENTIAL_KIND_API_TOKEN" : credential === "CREDENTIAL_KIND_PASSWORD";

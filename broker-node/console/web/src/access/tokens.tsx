// API tokens. A super user manages those of all users, and other users their own.
import { useState } from "preact/hooks";
import { allPages, call } from "../core/api.ts";
import { usePoll } from "../core/poll.ts";
import type { IssuedToken, TokenInfo } from "../protos.d.ts";
import { Copy } from "../records/payload.tsx";
import { Change } from "../ui/change.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Choice, Field, type Values } from "../ui/fields.tsx";
import { Badge, Card, Empty, Loaded, Name, Note, Time } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";
import { mayCreateCredentials, useCaller } from "./caller.ts";
import { PREFIX } from "./names.tsx";

const LIFETIMES = {
  "12h": "12 hours",
  "7d": "7 days",
  "30d": "30 days",
  "90d": "90 days",
  "365d": "1 year",
  "": "never",
};

function expiry({ expiresMillis }: TokenInfo) {
  if (expiresMillis === "0") return "never";
  return Number(expiresMillis) < Date.now() ? <Badge tone="warn">expired</Badge> : <Time millis={expiresMillis} />;
}

const COLUMNS: Column<TokenInfo>[] = [
  { title: "User", kind: "name", value: (token) => token.user },
  {
    title: "Token",
    kind: "name",
    value: (token) => token.description,
    cell: (token) => (
      <>
        <Name text={token.description} />
        <small class="mono">{token.tokenId}</small>
      </>
    ),
  },
  {
    title: "Created",
    kind: "minor",
    value: (token) => Number(token.createdMillis),
    cell: (token) => <Time millis={token.createdMillis} />,
  },
  { title: "Expires", kind: "minor", value: (token) => Number(token.expiresMillis) || Number.MAX_VALUE, cell: expiry },
  { title: "Changes", kind: "controls", cell: (token) => <RevokeToken {...token} /> },
];

export function Tokens() {
  const caller = useCaller();
  const mayCreate = mayCreateCredentials(caller);
  const advice = caller.user.startsWith(PREFIX) ? (
    <>
      The command line needs no token: run <code>thalweg login --sso</code>. For an application, ask an administrator.
    </>
  ) : (
    "To create a token, log in with a password, or ask an administrator."
  );
  const tokens = usePoll(
    (signal) =>
      allPages((page) => call("AccessService/ListTokens", { page }, signal).then((got) => [got.tokens, got.nextPage])),
    10_000,
  );
  return (
    <Card title="Tokens" actions={mayCreate && <CreateToken />}>
      <Loaded from={tokens}>
        {(rows) => (
          <Table
            label="Tokens"
            rows={rows}
            columns={COLUMNS}
            name={(token) => `${token.user} ${token.description} ${token.tokenId}`}
            filter={rows.length > 10}
            pageSize={10}
            empty={
              <Empty title="No tokens yet">
                {mayCreate ? "An application authenticates with a token of its user." : advice}
              </Empty>
            }
          />
        )}
      </Loaded>
    </Card>
  );
}

function CreateToken() {
  const { user, superUser } = useCaller();
  // The only copy of the token; closing the dialog discards it.
  const [issued, setIssued] = useState<IssuedToken>();
  const close = () => setIssued(undefined);
  const apply = async (values: Values) => {
    const order = {
      user: superUser ? values("user") : user,
      lifetime: values("lifetime"),
      description: values("description"),
    };
    setIssued(await call("ConsoleService/IssueToken", order));
    return `Token for ${order.user} created`;
  };
  return (
    <>
      <Change label="Create token" apply={apply}>
        {superUser && <Field label="User" name="user" required />}
        <Choice label="Expires after" name="lifetime" options={LIFETIMES} initial="90d" />
        <div class="wide">
          <Field label="Description" name="description" maxLength={255} placeholder="what will use it" />
        </div>
      </Change>
      {issued && (
        <Dialog title={`Token ${issued.tokenId}`} close={close}>
          <div class="body">
            <Note text="copy the token before you close this dialog; the cluster stores only its hash, so it cannot be shown again" />
            <section class="payload" aria-label="New token">
              <pre>{issued.token}</pre>
            </section>
          </div>
          <div class="foot">
            <Copy label="Copy token" text={() => issued.token} />
            <button type="button" class="primary" onClick={close}>
              Done
            </button>
          </div>
        </Dialog>
      )}
    </>
  );
}

const RevokeToken = ({ tokenId, user }: TokenInfo) => (
  <Change
    label="Revoke"
    title={`Revoke token ${tokenId}`}
    kind="danger"
    apply={() =>
      call("AccessService/RevokeToken", { tokenId }).then(
        ({ changed }) => `Token ${tokenId} ${changed ? "revoked" : "was already revoked"}`,
      )
    }
  >
    <p>
      Clients that authenticate as <b>{user}</b> with this token lose access immediately.
    </p>
  </Change>
);

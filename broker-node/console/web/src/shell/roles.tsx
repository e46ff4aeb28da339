import { useSession } from "../core/session.ts";
import { Card, Empty, Heading, Note } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";

const COLUMNS: Column<string>[] = [{ title: "Role", kind: "name", value: (role) => role }];

export function RolesPage() {
  const { user, roles } = useSession();
  return (
    <>
      <Heading title="Your roles" about={user} />
      {roles?.note && <Note text={roles.note} />}
      <Card title="Roles">
        {roles?.names.length ? (
          <Table label="Roles" rows={roles.names} columns={COLUMNS} name={(role) => role} filter />
        ) : (
          <Empty title="No roles">
            Your credential names no role, so only the ACLs for your user and for all users apply.
          </Empty>
        )}
      </Card>
    </>
  );
}

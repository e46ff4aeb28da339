// What the ACLs let the user do. This only decides what a page offers; the cluster checks every call.
import type { PermissionQuestion, SessionInfo } from "../protos.d.ts";
import { call, SESSION_CHANGED } from "./api.ts";
import { usePoll } from "./poll.ts";
import { useSession } from "./session.ts";

type Action = "READ" | "WRITE" | "CREATE" | "DELETE" | "ALTER" | "DESCRIBE" | "DESCRIBE_CONFIGS" | "ALTER_CONFIGS";

const MAX_QUESTIONS = 100;
const POLL_MILLIS = 15_000;

/** Without a name, the question is about at least one resource of the type. */
const on =
  (resourceType: PermissionQuestion["resourceType"]) =>
  (action: Action, resourceName = ""): PermissionQuestion => ({
    operation: `OPERATION_${action}`,
    resourceType,
    resourceName,
  });

export const onTopic = on("RESOURCE_TYPE_TOPIC");
export const onGroup = on("RESOURCE_TYPE_GROUP");
export const onTransaction = on("RESOURCE_TYPE_TRANSACTIONAL_ID");
export const onCluster = on("RESOURCE_TYPE_CLUSTER");
/** A subject has the ACLs of its topic. */
export const onSubject = (action: Action, subject = "") => onTopic(action, subject.replace(/-(key|value)$/, ""));

/** A permission, or several of which one is enough. */
export type Need = PermissionQuestion | PermissionQuestion[];

export const isRestricted = ({ loginRequired, superUser }: SessionInfo) => loginRequired && !superUser;

/** The rows of a table have the same question, and share one call. */
const pending = new Map<string, Promise<boolean[]>>();
addEventListener(SESSION_CHANGED, () => pending.clear());

export async function permitted(questions: PermissionQuestion[]): Promise<boolean[]> {
  const answers: boolean[] = [];
  for (let from = 0; from < questions.length; from += MAX_QUESTIONS) {
    const part = questions.slice(from, from + MAX_QUESTIONS);
    const id = JSON.stringify(part);
    const asking =
      pending.get(id) ??
      call("AccessService/WhoAmI", { questions: part })
        .then((response) => response.permitted)
        .finally(() => pending.delete(id));
    pending.set(id, asking);
    answers.push(...(await asking));
  }
  return answers;
}

/** Whether each need of the first rendering is met; undefined until that is known. If it cannot be known, all are. */
export function useMay(...needs: Need[]): (boolean | undefined)[] {
  const restricted = isRestricted(useSession()) && needs.length > 0;
  const { data, failure } = usePoll(
    async () => {
      if (!restricted) return [];
      const questions = needs.flat();
      const answers = await permitted(questions);
      return needs.map((need) => [need].flat().some((each) => answers[questions.indexOf(each)]));
    },
    restricted ? POLL_MILLIS : Number.POSITIVE_INFINITY,
  );
  return needs.map((_, index) => !restricted || (data?.[index] ?? (failure && true)));
}

import { allPages, call, type Request } from "../core/api.ts";
import { count } from "../core/format.ts";
import type { GroupLag } from "../protos.d.ts";

export async function describeLag(request: Request<"StatisticsService/DescribeLag">, signal: AbortSignal) {
  let incomplete = false;
  const groups = await allPages(async (after) => {
    const page = await call("StatisticsService/DescribeLag", { ...request, after }, signal);
    incomplete ||= page.incomplete;
    return [page.groups, page.nextAfter];
  });
  return { groups, incomplete };
}

/** A partition whose leader does not answer may add to it. */
export const lagText = (group: GroupLag) => `${group.unknownPartitions ? "≥ " : ""}${count(group.lag)}`;

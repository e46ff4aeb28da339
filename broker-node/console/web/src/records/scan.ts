// One step of a search.
import { call, Failure, type Request } from "../core/api.ts";
import { pause } from "../core/poll.ts";
import type { Topic } from "../topics/topic.ts";
import { loadSchemas } from "./registry.ts";

/** Waits its turn while other searches keep the broker busy. */
export async function scan(topic: Topic, request: Request<"ConsoleService/ScanRecords">, signal: AbortSignal) {
  for (;;) {
    try {
      const response = await call(
        "ConsoleService/ScanRecords",
        { topic: topic.name, topicId: topic.topicId, ...request },
        signal,
      );
      await loadSchemas(
        topic.name,
        response.ranges.flatMap(({ records }) => records),
      );
      return response;
    } catch (thrown) {
      if (Failure.of(thrown).reason !== "BUSY") throw thrown;
      await pause(1000, signal);
    }
  }
}

// The paged lists of the schema registry. Both include soft-deleted entries.
import { allPages, call, type Request } from "../core/api.ts";

export const listSubjects = (signal: AbortSignal) =>
  allPages(async (pageToken) => {
    const page = await call("SchemaService/ListSubjects", { includeDeleted: true, pageToken }, signal);
    return [page.subjects, page.nextPageToken];
  });

export const listVersions = (filter: Request<"SchemaService/ListSchemas">, signal: AbortSignal) =>
  allPages(async (pageToken) => {
    const page = await call("SchemaService/ListSchemas", { ...filter, includeDeleted: true, pageToken }, signal);
    return [page.versions, page.nextPageToken];
  });

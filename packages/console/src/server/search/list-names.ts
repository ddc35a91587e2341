/** Lists the names of a type's objects. Only metadata is requested, so no secret's data is read. */
import { isApiError, type ObjectList, type Stored } from "@sagong/api";
import { queryText, resourcePath } from "@sagong/client/rest";
import type { ObjectSession, ServerResource } from "@sagong/client/objects";
import type { ObjectName } from "../../search/find-names.ts";

export interface NamePage {
  readonly names: readonly ObjectName[];
  /** Defined if the list covers only this namespace. */
  readonly namespace: string | undefined;
}

const PAGE_OBJECTS = 2_000;
const AS_METADATA =
  "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io,application/json";

/** A user who may not list all namespaces gets the names in the session's namespace. */
export async function* listNames(
  session: ObjectSession,
  resource: ServerResource,
  signal: AbortSignal,
): AsyncGenerator<NamePage> {
  async function* readPages(namespace: string | undefined): AsyncGenerator<NamePage> {
    let next: string | undefined;
    do {
      const query = queryText({ limit: PAGE_OBJECTS, continue: next });
      const path = `${resourcePath(resource, { namespace })}${query}`;
      const answer = await session.calls
        .withoutWarnings()
        .json({ method: "GET", path, accept: AS_METADATA, signal });
      const { items, metadata: list } = answer as ObjectList<Stored>; // The answer to a list path.
      const names = (items ?? []).map(({ metadata }) => ({
        namespace: metadata.namespace,
        name: metadata.name,
      }));
      yield { names, namespace };
      next = list.continue;
    } while (next);
  }
  try {
    yield* readPages(undefined);
  } catch (error) {
    if (!resource.namespaced || !isApiError(error, "Forbidden")) throw error;
    yield* readPages(session.namespace);
  }
}

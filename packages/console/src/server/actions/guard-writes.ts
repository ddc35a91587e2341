/** Sessions in which the code of the commands cannot write more than a preview allows. */
import { isApiError, type KubeObject } from "@sagong/api";
import {
  MAX_WRITE_ATTEMPTS,
  ObjectError,
  type ObjectSession,
  rebaseOnStatus,
} from "@sagong/client/objects";
import type { RestRequest } from "@sagong/client/rest";
import type { Target } from "./plan.ts";

const CHANGED = "somebody else has changed it since the preview";

export function withDryRuns({ calls, ...session }: ObjectSession): ObjectSession {
  const take = (request: RestRequest): Promise<unknown> => {
    const { method, path, body } = request;
    // The server reads the options of a deletion from its body.
    if (method === "DELETE")
      return calls.json({ ...request, body: { ...Object(body), dryRun: ["All"] } });
    const { pathname, searchParams } = new URL(path, "http://server");
    searchParams.set("dryRun", "All");
    return calls.json({ ...request, path: `${pathname}?${searchParams.toString()}` });
  };
  return { ...session, calls: calls.divertWritesTo(take) };
}

/** Makes the planned version a precondition of each write. A newer status is no conflict. */
export function withPrecondition(
  { calls, ...session }: ObjectSession,
  target: Target | undefined,
): ObjectSession {
  const take = async (request: RestRequest): Promise<unknown> => {
    if (request.method === "POST") return calls.json(request); // A creation replaces nothing.
    if (!target?.current) throw new ObjectError(CHANGED);
    const { resource, key, current: planned } = target;
    for (let [latest, attempt] = [planned, 1]; ; attempt++) {
      try {
        return await calls.json(atVersion(request, latest));
      } catch (error) {
        if (!isApiError(error, "Conflict") || attempt === MAX_WRITE_ATTEMPTS) throw error;
      }
      latest = await calls.get(resource, key);
      if (!rebaseOnStatus(planned, { planned, latest })) throw new ObjectError(CHANGED);
    }
  };
  return { ...session, calls: calls.divertWritesTo(take) };
}

function atVersion(request: RestRequest, object: KubeObject): RestRequest {
  const { uid, resourceVersion } = object.metadata;
  const body = Object(request.body);
  const condition =
    request.method === "DELETE"
      ? { preconditions: { uid, resourceVersion } }
      : { metadata: { ...body.metadata, resourceVersion } };
  return { ...request, body: { ...body, ...condition } };
}

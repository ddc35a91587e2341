import { qualifiedResource } from "@sagong/api";
import { type ObjectSession, UnknownTypeError } from "@sagong/client/objects";
import { Inquiry } from "@sagong/insight/inquiry";
import { allHelp, type Answer } from "@sagong/insight/why";
import type { Explanation, ObjectLocation } from "../../protocol/objects.ts";
import type { ClusterAccess } from "../cluster-access.ts";

export async function explainObject(
  place: ObjectLocation,
  cluster: ClusterAccess,
): Promise<Explanation> {
  const { session } = cluster;
  const { resource, key } = await cluster.locate(place);
  const { answer, unseen } = await new Inquiry(session).why(resource, key);
  const namespace = place.type === "namespaces" ? place.name : place.namespace;
  const names = [...new Set(objectsIn(answer))];
  const places = names.flatMap((name) => {
    const found = placeOf(name, namespace, session);
    return found ? [[name, found] as const] : [];
  });
  const help = allHelp(withoutUndoAdvice(answer));
  return { answer, places: Object.fromEntries(places), help, unseen };
}

function objectsIn({ about, causes = [] }: Answer): readonly string[] {
  return [about, ...causes.flatMap(objectsIn)];
}

/**
 * Locates an object named like `pod/web-1`. Causes are in the same namespace as the explained
 * object.
 */
function placeOf(
  about: string,
  namespace: string | undefined,
  { resources }: ObjectSession,
): ObjectLocation | undefined {
  const [kind = "", name = ""] = about.split("/");
  try {
    const resource = resources.find(kind);
    if (resource.namespaced && namespace === undefined) return undefined;
    const type = qualifiedResource(resource);
    return { type, namespace: resource.namespaced ? namespace : undefined, name };
  } catch (error) {
    if (!(error instanceof UnknownTypeError)) throw error;
    return undefined;
  }
}

/** Removes the advice to undo a change in Sagong's history. The page has a button for that. */
function withoutUndoAdvice({ help, causes, ...answer }: Answer): Answer {
  return {
    ...answer,
    ...(help && (!answer.change || answer.change.source) ? { help } : {}),
    ...(causes ? { causes: causes.map(withoutUndoAdvice) } : {}),
  };
}

/** Prints the warnings of `apply` and `get` about pods without a container, on standard error. */
import { isApiError, qualifiedResource } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { errorText, escapeLine } from "@sagong/base";
import {
  fallbackWarning,
  formatObjectName,
  noContainerWarning,
  type ServerResource,
  skippableImages,
  type TableRow,
} from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import type { FoundObject } from "./output/print-objects.js";

/** A warning is not worth reading all nodes of a large cluster. */
const NODES_MAX = 20;

/** Nodes choose a runtime after `apply` has ended, so this warns of what they may choose. */
export async function warnOfFallback(
  session: Session,
  applied: readonly FoundObject[],
): Promise<void> {
  let nodes: readonly Node[] | undefined;
  for (const { resource, object } of applied) {
    const images = skippableImages(object);
    if (images.length === 0) continue;
    nodes ??= await sampleNodes(session);
    const about = formatObjectName(resource, object.metadata.name ?? "");
    const warning = fallbackWarning(about, images, nodes);
    if (warning) session.io.err(`${warning}\n`);
  }
}

/** The `includeObject` that `warnOfRows()` needs: only a pod's status shows its runtime. */
export function includeObjectFor(resource: ServerResource): "Object" | undefined {
  return qualifiedResource(resource) === "pods" ? "Object" : undefined;
}

/** Returns whether a warning was printed. */
export function warnOfRows({ io }: Session, rows: readonly TableRow[]): boolean {
  const pods = rows.flatMap(({ object }) => (object?.kind === "Pod" ? object : []));
  const warning = noContainerWarning(pods);
  if (warning) io.err(`${warning}\n`);
  return warning !== undefined;
}

/** Never rejects, because the objects are already applied. */
async function sampleNodes({ calls, io }: Session): Promise<readonly Node[]> {
  try {
    const list = await calls.json({ method: "GET", path: `/api/v1/nodes?limit=${NODES_MAX}` });
    return (list as { readonly items?: readonly Node[] }).items ?? []; // The path determines the type.
  } catch (error) {
    // Many users may not list nodes. `get` and `why` tell them after the pod has started.
    if (!isApiError(error, "Forbidden"))
      io.err(
        `Warning: cannot check whether the pods get containers: ${escapeLine(errorText(error))}\n`,
      );
    return [];
  }
}

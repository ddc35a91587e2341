/** An object that a page shows: sends it as YAML with its summary, and again after changes. */
import { hideSecretValues, ifFound, type KubeObject, keyOf, qualifiedResource } from "@sagong/api";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import { delay } from "@sagong/base";
import {
  followObject,
  keyIn,
  type ObjectSession,
  type ServerResource,
  withoutManagedFields,
  yamlText,
} from "@sagong/client/objects";
import { stateOf } from "@sagong/insight/status";
import { actionsOfObject } from "../../actions/offered-actions.ts";
import type { ObjectView } from "../../protocol/objects.ts";
import type { Requests } from "../../protocol/stream.ts";
import { needsPrintedRow, summarize } from "../../summary/summarize.ts";
import type { Part } from "./part.ts";

/**
 * Minimum time between two updates. After each update, the page requests the explanation and the
 * events again.
 */
const PAUSE_MS = 500;

export async function followShownObject(
  { place, revealsSecrets }: Requests["object"],
  { cluster, send, signal }: Part<"object">,
): Promise<void> {
  const { session, isPast } = cluster;
  const { resource, key } = await cluster.locate(place);
  const show = async (object: KubeObject | undefined): Promise<void> => {
    const shown = revealsSecrets ? object : hideSecretValues(object);
    if (!shown) return send(null);
    const view = await readView(shown, resource, session);
    await send({ yaml: yamlText(withoutManagedFields(shown)), view });
  };
  if (isPast) return show(await ifFound(session.calls.get(resource, key)));
  for await (const object of followObject(session, resource, { ...key, signal })) {
    await show(object);
    await delay(session.clock, PAUSE_MS, signal);
  }
}

async function readView(
  object: KubeObject,
  resource: ServerResource,
  session: ObjectSession,
): Promise<ObjectView> {
  const type = qualifiedResource(resource);
  const { namespace, ownerReferences = [] } = object.metadata;
  const owners = ownerReferences.flatMap(({ apiVersion, kind, name }) => {
    const owner = session.resources.byKind(apiVersion, kind);
    if (!owner) return [];
    return { type: qualifiedResource(owner), ...keyIn(namespace, { resource: owner, name }) };
  });
  const printed = needsPrintedRow(type)
    ? await ifFound(readRow(object, resource, session))
    : undefined;
  return {
    kind: resource.kind,
    state: stateOf(object),
    actions: actionsOfObject(type, object),
    replicas: (object as Deployment).spec?.replicas, // Scalable kinds share this field.
    summary: summarize(object, { type, nowMs: session.clock.wallMs(), printed, owners }),
  };
}

/** Reads the cells that `kubectl get -o wide` prints, by the names of their columns. */
async function readRow(
  object: KubeObject,
  resource: ServerResource,
  { calls }: ObjectSession,
): Promise<Readonly<Record<string, unknown>>> {
  for await (const { columnDefinitions, rows } of calls.tables(resource, keyOf(object))) {
    return Object.fromEntries(columnDefinitions.map(({ name }, at) => [name, rows[0]?.cells[at]]));
  }
  return {};
}

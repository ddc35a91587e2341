/** An object that a page shows: sends it as YAML, and again after changes. */
import { hideSecretValues, ifFound, type KubeObject } from "@sagong/api";
import { delay } from "@sagong/base";
import { followObject, withoutManagedFields, yamlText } from "@sagong/client/objects";
import type { ObjectLocation } from "../../protocol/objects.js";
import type { FollowOptions } from "./part-options.js";

/**
 * Minimum time between two updates. After each update, the page requests the explanation and the
 * events again.
 */
const PAUSE_MS = 500;

interface ObjectRequest {
  readonly id: number;
  readonly at?: number | undefined;
  readonly place: ObjectLocation;
  readonly revealsSecrets?: boolean;
}

export async function followShownObject(
  { id, at, place, revealsSecrets }: ObjectRequest,
  { cluster, send, signal }: FollowOptions,
): Promise<void> {
  const { session, isPast } = await cluster.at(at);
  const { resource, key } = await cluster.locate(place);
  const show = (object: KubeObject | undefined): Promise<void> => {
    const shown = revealsSecrets ? object : hideSecretValues(object);
    return send({ kind: "object", id, yaml: shown && yamlText(withoutManagedFields(shown)) });
  };
  if (isPast) return show(await ifFound(session.calls.get(resource, key)));
  for await (const object of followObject(session, resource, { ...key, signal })) {
    await show(object);
    await delay(session.clock, PAUSE_MS, signal);
  }
}

/** Predicts the effects of scaling workloads or of draining nodes. Changes nothing. */
import { ObjectError } from "@sagong/client/objects";
import {
  chainChanges,
  checkNode,
  copyCluster,
  drain,
  type Outcome,
  predictChange,
  scale,
} from "@sagong/insight/fork";
import type { ActionPlanRequest } from "../../protocol/actions.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { checkAction, checkReplicas } from "./act-on-object.ts";

/** The simulation creates each pod in the console's memory. */
const MAX_SIMULATED_REPLICAS = 1_000;

export async function planAction(
  request: ActionPlanRequest,
  cluster: ClusterAccess,
): Promise<Outcome> {
  const { action, places } = request;
  if (!Array.isArray(request.places) || places.length === 0) {
    throw new ObjectError("places is empty, expected a list of objects");
  }
  for (const { type } of places) checkAction({ action, type });
  switch (action) {
    case "scale":
      return predictScaling(request, cluster);
    case "drain":
      return predictDrain(request, cluster);
    default:
      throw new ObjectError(`action is ${String(action)}, expected scale or drain`);
  }
}

async function predictScaling(
  request: ActionPlanRequest,
  cluster: ClusterAccess,
): Promise<Outcome> {
  const replicas = checkReplicas(request.replicas);
  const total = replicas * request.places.length;
  if (total > MAX_SIMULATED_REPLICAS) {
    throw new ObjectError(
      `cannot simulate ${total} replicas, expected at most ${MAX_SIMULATED_REPLICAS}`,
    );
  }
  const located = await Promise.all(request.places.map((place) => cluster.locate(place)));
  const namespaces = new Set(located.flatMap(({ key }) => key.namespace ?? []));
  return predictChange(
    await copyCluster(cluster.session, [...namespaces]),
    chainChanges(located.map(({ resource, key }) => scale(resource, key, replicas))),
  );
}

async function predictDrain(
  { places }: ActionPlanRequest,
  { session }: ClusterAccess,
): Promise<Outcome> {
  const copy = await copyCluster(session);
  for (const { name } of places) await checkNode(session, copy, name);
  return predictChange(copy, chainChanges(places.map(({ name }) => drain(name))));
}

import { checkNode, copyCluster, drain, type Outcome, predictChange } from "@sagong/insight/fork";
import type { ObjectLocation } from "../../protocol/objects.js";
import type { ClusterAccess } from "../cluster-access.js";

/** Says where the pods of a node would go if it were drained. Changes nothing. */
export async function predictDrain(
  { name }: ObjectLocation,
  { session }: ClusterAccess,
): Promise<Outcome> {
  const copy = await copyCluster(session);
  await checkNode(session, copy, name);
  return predictChange(copy, drain(name));
}

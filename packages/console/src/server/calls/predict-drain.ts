import { checkNode, copyCluster, drain, type Outcome, predictChange } from "@sagong/insight/fork";
import type { ObjectPlace } from "../../protocol/objects.js";
import type { ClusterAccess } from "../cluster-access.js";

/** Says where the pods of a node would go if it were drained. Changes nothing. */
export async function predictDrain(
  { name }: ObjectPlace,
  { session }: ClusterAccess,
): Promise<Outcome> {
  const copy = await copyCluster(session);
  await checkNode(session, copy, name);
  return predictChange(copy, drain(name));
}

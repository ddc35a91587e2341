import { drain } from "@sagong/insight/fork/changes";
import { checkNode, copyCluster } from "@sagong/insight/fork/copy-cluster";
import { type Outcome, predictChange } from "@sagong/insight/fork/predict-change";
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

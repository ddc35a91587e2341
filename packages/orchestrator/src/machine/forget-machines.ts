/**
 * Removes the other control plane machines when the cluster continues on this machine alone. The
 * removed machines can rejoin under their old names. Their pods are replaced at once.
 */
import { NODES, PODS } from "@sagong/api";
import type { ObjectClient } from "@sagong/client";
import type { StepDependencies } from "../step-dependencies.ts";
import { deletePod } from "./drain-node.ts";
import { describeStrandedClaims } from "./left-claims.ts";
import { CONTROL_PLANE_LABEL } from "./machine-messages.ts";
import { deregisterMachine } from "./remove-machine.ts";

/**
 * Keeps nodes that are not part of the control plane. Safe to repeat after an interruption, in
 * which case the garbage collector deletes any leftover pods.
 */
export async function removeOtherMachines(
  own: string,
  { client, say }: Pick<StepDependencies, "say"> & { readonly client: ObjectClient },
): Promise<void> {
  const { items } = await client.list(NODES);
  const lost = new Set<string>();
  for (const node of items) {
    const { name, labels } = node.metadata;
    if (name === own || labels?.[CONTROL_PLANE_LABEL] === undefined) continue;
    await deregisterMachine({ name, node }, { client, say });
    lost.add(name);
    say(
      `${name} is no longer part of the cluster; to let it join again, move its data folder aside`,
    );
  }
  const left = await describeStrandedClaims(lost, client);
  if (left !== undefined) say(left);
  // Delete the pods only after all lost nodes are deleted. These nodes still count as ready, so new
  // pods would be placed on them.
  const pods = await client.list(PODS);
  const orphans = pods.items.filter(({ spec }) => lost.has(spec?.nodeName ?? ""));
  await Promise.all(orphans.map((pod) => deletePod(pod, client)));
}

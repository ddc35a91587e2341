/** Finds the resource claims of a pod that is about to start, and checks that their devices are allocated. */
import { ifFound, keyOf, PODS, RESOURCE_CLAIMS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ResourceClaim } from "@sagong/api/gen/resource-v1";
import { claimEntriesOf, claimNameOf, claimsOfPod, isReservedFor } from "@sagong/api/types";
import type { ObjectClient } from "@sagong/client";
import { DeviceError } from "../pod/volumes/volume-context.ts";

export interface UsedClaim {
  /** Name of the claim in the pod's specification. */
  readonly entry: string;
  readonly claim: Stored<ResourceClaim>;
}

/** Returns the claims of the pod. Rejects with `DeviceError` while the pod has to wait for them. */
export async function claimsWithDevices(
  pod: Pod,
  { client, signal }: { readonly client: ObjectClient; readonly signal: AbortSignal },
): Promise<readonly UsedClaim[]> {
  const entries = claimEntriesOf(pod);
  if (entries.length === 0) return [];
  // A pod that was bound to its node manually may get its claims later.
  const latest = (await ifFound(client.get(PODS, keyOf(pod), { signal }))) ?? pod;
  const { namespace } = pod.metadata;
  const known = new Map<string, Stored<ResourceClaim>>();
  for (const entry of entries) {
    const found = claimNameOf(latest, entry);
    if (found.kind !== "named") continue;
    const { name } = found;
    const claim = await ifFound(client.get(RESOURCE_CLAIMS, { namespace, name }, { signal }));
    if (claim) known.set(name, claim);
  }
  const found = claimsOfPod(latest, (name) => known.get(name));
  if ("problem" in found) throw new DeviceError(found.problem);
  for (const claim of found.claims) {
    const name = `${namespace}/${claim.metadata.name}`;
    if (!claim.status?.allocation)
      throw new DeviceError(`ResourceClaim ${name} has no devices yet`);
    if (!isReservedFor(claim, pod))
      throw new DeviceError(`ResourceClaim ${name} is not reserved for the pod`);
  }
  return entries.flatMap((one) => {
    const named = claimNameOf(latest, one);
    const claim = named.kind === "named" ? known.get(named.name) : undefined;
    return claim ? { entry: one.name, claim } : [];
  });
}

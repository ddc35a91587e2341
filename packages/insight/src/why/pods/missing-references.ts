/** Finds missing objects that a pod needs: config maps, secrets, their keys, and claims. Pure. */
import { PODS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ObjectReference } from "../../references/object-reference.ts";
import { referencesOf } from "../../references/references-of.ts";
import { type Answer, nameOf } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { explainBrokenReferences, isDataReference } from "../broken-reference.ts";

export function explainMissingReferences(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  return explainBrokenReferences(facts, { about: nameOf("pod", pod) }, dataReferencesOf(pod));
}

/** All objects from which the pod gets settings and volumes. */
export function dataReferencesOf(pod: Pod): readonly ObjectReference[] {
  return referencesOf(PODS, pod).filter(isDataReference);
}

import type { Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { expect, it } from "vitest";
import type { Refusal } from "../pod/admit-pod.ts";
import { PodAdmission } from "./pod-admission.ts";

const nodeInZone = (zone: string): Node => ({ metadata: { name: "n", labels: { zone } } });
const pod = (uid: string, zone: string): Stored<Pod> =>
  asStored({
    metadata: { uid },
    spec: { containers: [], nodeSelector: { zone } },
  });
const admit = ({ spec }: Pod, node = nodeInZone("old")): Refusal | undefined =>
  spec?.nodeSelector?.["zone"] === node.metadata.labels?.["zone"]
    ? undefined
    : { reason: "NodeAffinity", message: "other labels" };

it("rereads the node before it rejects a pod because of labels", async () => {
  const decisions: string[] = [];
  const admission = new PodAdmission({
    admit,
    readNode: async () => nodeInZone("new"),
    onDecision: ({ metadata }, refusal) =>
      decisions.push(`${metadata.uid}: ${refusal?.reason ?? "accepted"}`),
    onError: () => {},
  });
  admission.add(pod("a", "old"));
  expect(decisions).toEqual(["a: accepted"]);
  admission.add(pod("b", "new"));
  admission.add(pod("c", "third"));
  admission.add(pod("d", "new"));
  expect(admission.forget("d")).toBe(true);
  await admission.settled();
  expect(decisions).toEqual(["a: accepted", "b: accepted", "c: NodeAffinity"]);
});

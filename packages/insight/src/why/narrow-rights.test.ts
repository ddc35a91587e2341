/** Answers for a user of one namespace. The messages are those of Kubernetes 1.34. */
import * as api from "@sagong/api";
import { expect, it } from "vitest";
import { firstCause } from "./answer.ts";
import { explainAll } from "./explain-all.ts";
import { object } from "./testing/given-objects.ts";
import { explainFirstObject, judgeCluster, NOW } from "./testing/why-of.ts";

const CLAIMS = api.PERSISTENT_VOLUME_CLAIMS;
const forbidden = [api.NODES, api.STORAGE_CLASSES, api.PERSISTENT_VOLUMES];
const OBSTACLES =
  "0/2 nodes are available: 1 Insufficient cpu, 1 node(s) didn't match Pod's node affinity/selector";
const message = `${OBSTACLES}. no new claims to deallocate, preemption: 0/2 nodes are available`;
const POD = object(api.PODS, "db", {
  spec: {
    nodeSelector: { disk: "ssd" },
    containers: [{ name: "db", resources: { requests: { cpu: "250", memory: "1Gi" } } }],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
  },
  status: { phase: "Pending", conditions: [{ type: "PodScheduled", status: "False", message }] },
});

it.each([
  ["WaitForPodScheduled", { text: `waits for a node with 250 cpu and disk=ssd: ${OBSTACLES}` }],
  ["ProvisioningFailed", { text: "has no volume of the class gp2 yet", evidence: ["reason"] }],
])("explains a waiting pod whose claim has the event %s", (reason, cause) => {
  const claim = object(CLAIMS, "data", { spec: { storageClassName: "gp2" } });
  const fields = { reason, message: "reason", involvedObject: { name: "data" } };
  const event = { ...object(api.EVENTS, "a", {}), ...fields };
  const answer = explainFirstObject(api.PODS, { objects: [POD, claim, event], forbidden });
  expect(firstCause(answer)).toMatchObject(cause);
});

it("warns about the data of a deleted claim if its volume cannot be read", () => {
  const metadata = { deletionTimestamp: NOW, finalizers: ["kubernetes.io/pvc-protection"] };
  const claim = object(CLAIMS, "data", { metadata, spec: { volumeName: "disk" } });
  const { help } = explainFirstObject(CLAIMS, { objects: [claim, POD], forbidden });
  expect(help?.[0]).toContain("to keep the data");
});

it("names many unreadable custom kinds in one line", () => {
  const resources = ["a", "b", "c", "d"].map((resource) => ({
    ...api.PODS,
    group: "example.com",
    resource,
  }));
  const { unchecked } = judgeCluster({ objects: [], resources, forbidden: resources }, (facts) =>
    facts.trackUnchecked(() => explainAll(facts, "shop")),
  );
  expect(unchecked).toEqual(["4 custom kinds of example.com, such as the a of shop: forbidden"]);
});

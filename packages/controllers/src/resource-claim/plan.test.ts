import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ResourceClaim } from "@sagong/api/gen/resource-v1";
import { asStored } from "@sagong/api/testing";
import { CLAIM_FINALIZER } from "@sagong/api/types";
import { describe, expect, it } from "vitest";
import { claimFromTemplate, findMissingClaims, planClaim, POD_CLAIM_NAME } from "./plan.ts";

const pod = (parts: Partial<Pod> = {}): Stored<Pod> =>
  asStored({
    metadata: { name: "web", namespace: "default", uid: "u1" },
    spec: {
      containers: [],
      resourceClaims: [{ name: "gpu", resourceClaimTemplateName: "one-gpu" }],
    },
    ...parts,
  });
const template = {
  metadata: { name: "one-gpu" },
  spec: { metadata: { labels: { a: "1" } }, spec: {} },
};
const made: ResourceClaim = {
  ...claimFromTemplate(pod(), { name: "gpu" }, template),
  spec: {},
};
const named = { ...made, metadata: { ...made.metadata, name: "web-gpu-x" } };

describe("findMissingClaims()", () => {
  const written = { resourceClaimStatuses: [{ name: "gpu", resourceClaimName: "web-gpu-x" }] };
  it.each([
    ["a new pod needs a claim", pod(), [], ["gpu", undefined]],
    ["an existing claim is reused", pod(), [named], ["gpu", "web-gpu-x"]],
    ["a pod that has its claim needs none", pod({ status: written }), [named], undefined],
    ["a deleted claim is recreated", pod({ status: written }), [], ["gpu", undefined]],
  ])("%s", (_, given, owned, expected) => {
    const [first] = findMissingClaims(given, owned);
    expect(first && [first.entry.name, first.made?.metadata.name]).toEqual(expected);
  });
});

describe("claimFromTemplate()", () => {
  it("names the claim after the pod and the pod's claim entry, and makes the pod its owner", () => {
    expect(made.metadata).toMatchObject({
      generateName: "web-gpu-",
      labels: { a: "1" },
      annotations: { [POD_CLAIM_NAME]: "gpu" },
      ownerReferences: [{ kind: "Pod", name: "web", uid: "u1", controller: true }],
    });
  });

  it("truncates the pod name and the entry name if they are long", () => {
    const long = pod({ metadata: { name: "p".repeat(90), uid: "u1" } });
    const { generateName } = claimFromTemplate(long, { name: "c".repeat(10) }, template).metadata;
    expect(generateName).toBe(`${"p".repeat(50)}-${"c".repeat(5)}`);
  });
});

describe("planClaim()", () => {
  const users = ["u1", "u2"].map((uid) => ({ resource: "pods", name: uid, uid }));
  const used: ResourceClaim = {
    ...named,
    metadata: { ...named.metadata, finalizers: [CLAIM_FINALIZER] },
    status: { allocation: {}, reservedFor: users },
  };
  const ended = pod({ status: { phase: "Succeeded" } });

  it("removes a deleted consumer, and keeps the devices allocated for the remaining consumer", () => {
    const plan = planClaim(used, { isUsing: ({ uid }) => uid === "u2", owner: pod() });
    expect(plan).toEqual({ status: { allocation: {}, reservedFor: [users[1]] }, isDeleted: false });
  });

  it("deallocates a claim when its last consumer is gone, and deletes a finished pod's claim", () => {
    const plan = planClaim(used, { isUsing: () => false, owner: ended });
    expect(plan).toEqual({ status: {}, finalizers: [], isDeleted: true });
  });

  it("keeps the finalizer of a claim that is being allocated", () => {
    const plan = planClaim({ ...used, status: {} }, { isUsing: () => true, owner: pod() });
    expect(plan).toEqual({ isDeleted: false });
  });

  it("keeps devices that were never used until the claim is deleted", () => {
    const unused = { ...used, status: { allocation: {} } };
    expect(planClaim(unused, { isUsing: () => true, owner: pod() })).toEqual({ isDeleted: false });
    const metadata = { ...used.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" };
    const going = planClaim({ ...unused, metadata }, { isUsing: () => true, owner: pod() });
    expect(going).toEqual({ status: {}, finalizers: [], isDeleted: false });
  });
});

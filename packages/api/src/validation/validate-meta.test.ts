import { describe, expect, it } from "vitest";
import { errorsOf } from "../testing/kind-errors.ts";
import { LABEL, LABEL_VALUE, NAME_PART, SUBDOMAIN } from "../testing/name-forms.ts";
import type { ObjectMeta } from "../gen/meta-v1.ts";
import { LEASE } from "../kinds/coordination/lease.ts";
import { CONFIG_MAP } from "../kinds/core/config-map.ts";
import { NAMESPACE } from "../kinds/core/namespace.ts";

const owner = { apiVersion: "v1", kind: "Event", name: "x", uid: "u" };
const UNQUALIFIED = "name is neither a standard finalizer name nor is it fully qualified";
const meta = (more: ObjectMeta): { metadata: ObjectMeta } => ({
  metadata: { name: "m", namespace: "default", ...more },
});

describe("metadata is refused", () => {
  it.each([
    [{ name: "A_b" }, [`name: Invalid value: "A_b": ${SUBDOMAIN}`]],
    [{ name: undefined }, ["name: Required value: name or generateName is required"]],
    [{ labels: { a: "b c" } }, [`labels: Invalid value: "b c": ${LABEL_VALUE}`]],
    [{ annotations: { "a b": "x" } }, [`annotations: Invalid value: "a b": ${NAME_PART}`]],
    // The limit counts bytes, not characters.
    [
      { annotations: { a: "é".repeat(200_000) } },
      ["annotations: Too long: may not be more than 262144 bytes"],
    ],
    [{ finalizers: ["foo"] }, [`finalizers[0]: Invalid value: "foo": ${UNQUALIFIED}`]],
    [
      { finalizers: ["orphan", "foregroundDeletion"] },
      [
        'finalizers: Invalid value: ["orphan","foregroundDeletion"]: finalizer orphan and foregroundDeletion cannot be both set',
      ],
    ],
    [
      { ownerReferences: [owner] },
      [
        `ownerReferences[0]: Invalid value: ${JSON.stringify(owner)}: /v1, Kind=Event is disallowed from being an owner`,
      ],
    ],
  ])("%.100j", (more, why) => {
    expect(errorsOf(CONFIG_MAP, meta(more))).toEqual(why.map((line) => `metadata.${line}`));
  });
});

describe("a lease", () => {
  it("needs a positive duration and a non-negative number of transitions", () => {
    const spec = { leaseDurationSeconds: 0, leaseTransitions: -1 };
    expect(errorsOf(LEASE, { ...meta({ finalizers: ["foo"] }), spec })).toEqual([
      "spec.leaseDurationSeconds: Invalid value: 0: must be greater than 0",
      "spec.leaseTransitions: Invalid value: -1: must be greater than or equal to 0",
    ]);
  });
});

describe("a namespace", () => {
  it("needs a DNS label as its name, and domain-qualified finalizers", () => {
    const metadata = { name: "a.b" };
    expect(errorsOf(NAMESPACE, { metadata, spec: { finalizers: ["foo"] } })).toEqual([
      'metadata.name: Invalid value: "a.b": must not contain dots',
      `spec.finalizers: Invalid value: "foo": ${UNQUALIFIED}`,
    ]);
    expect(errorsOf(NAMESPACE, { metadata: { name: "A" } })).toEqual([
      `metadata.name: Invalid value: "A": ${LABEL}`,
    ]);
  });
});

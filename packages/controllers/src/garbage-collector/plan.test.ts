import type { KubeObject } from "@sagong/api";
import { describe, expect, it } from "vitest";
import { FOREGROUND, ORPHAN, type OwnerState, planCollection } from "./plan.ts";

function object(
  owners: readonly OwnerState[],
  more: Partial<KubeObject["metadata"]> = {},
): KubeObject {
  const ownerReferences = owners.map((state, i) => ({
    apiVersion: "v1",
    kind: "K",
    name: `${state}-${i}`,
    uid: `${state}-${i}`,
    blockOwnerDeletion: true,
  }));
  return { metadata: { name: "o", ownerReferences, ...more } };
}

const plan = (of: KubeObject, dependents: readonly KubeObject[] = []) =>
  planCollection({
    object: of,
    dependents: () => dependents,
    // The UID of each owner above begins with the owner's state.
    stateOf: ({ uid }) => uid.split("-")[0] as OwnerState,
  });

const child: KubeObject = { metadata: { name: "child" } };
const goingChild: KubeObject = {
  metadata: { name: "child", deletionTimestamp: "now", finalizers: [FOREGROUND] },
};

describe("planCollection()", () => {
  it("keeps objects without owners, and objects whose owners all exist", () => {
    expect(plan(object([])).kind).toBe("keep");
    expect(plan(object(["solid", "solid"])).kind).toBe("keep");
  });

  it("removes references to deleted or terminating owners if another owner remains", () => {
    const action = plan(object(["dangling", "solid", "waiting"]));
    const owners = action.kind === "set-owners" ? action.owners.map(({ uid }) => uid) : [];
    expect(owners).toEqual(["solid-1"]);
  });

  it.each<[readonly OwnerState[], readonly string[], string]>([
    [["dangling"], [], "Background"],
    [["dangling", "dangling"], [], "Background"],
    [["waiting"], [], "Background"],
    [["dangling"], [ORPHAN], "Orphan"],
    [["dangling"], [FOREGROUND], "Foreground"],
  ])(
    "deletes an object whose owners are all %j, with finalizers %j: %s",
    (owners, finalizers, policy) => {
      expect(plan(object(owners, { finalizers }))).toEqual({ kind: "delete", policy });
    },
  );

  it("propagates a foreground deletion to a dependent that has its own dependents", () => {
    expect(plan(object(["waiting"]), [child])).toEqual({ kind: "delete", policy: "Foreground" });
    expect(plan(object(["dangling"]), [child])).toEqual({ kind: "delete", policy: "Background" });
  });

  it("unblocks the owner when two objects own each other", () => {
    const action = plan(object(["waiting"]), [goingChild]);
    expect(action).toMatchObject({
      kind: "delete",
      policy: "Foreground",
      unblocked: [{ uid: "waiting-0", blockOwnerDeletion: false }],
    });
  });
});

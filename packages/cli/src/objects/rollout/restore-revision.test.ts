import type { Stored } from "@sagong/api";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import { asStored } from "@sagong/api/testing";
import { REVISION_ANNOTATION } from "@sagong/api/types";
import { LAST_APPLIED } from "@sagong/client/objects";
import { describe, expect, it } from "vitest";
import { planRestore } from "./restore-revision.ts";

const template = (image: string) => ({
  metadata: { labels: { app: "web" } },
  spec: { containers: [{ name: "web", image }] },
});

const replicaSet = (revision: number, image: string): readonly [number, ReplicaSet] => [
  revision,
  {
    metadata: {
      name: `web-${revision}`,
      annotations: { [REVISION_ANNOTATION]: String(revision), note: `r${revision}` },
    },
    spec: {
      selector: {},
      template: {
        ...template(image),
        metadata: { labels: { app: "web", "pod-template-hash": "x" } },
      },
    },
  },
];

const deployment = (image: string, paused = false): Stored<Deployment> =>
  asStored({
    metadata: {
      name: "web",
      annotations: { [REVISION_ANNOTATION]: "3", [LAST_APPLIED]: "{}", note: "r3" },
    },
    spec: { paused, selector: {}, template: template(image) },
  });

const REVISIONS = [replicaSet(1, "a"), replicaSet(2, "b"), replicaSet(3, "c")];

describe("planRestore()", () => {
  it("rolls back to the previous revision, and merges the annotations", () => {
    expect(planRestore(deployment("c"), REVISIONS, 0).patch).toEqual([
      { op: "replace", path: "/spec/template", value: template("b") },
      {
        op: "add",
        path: "/metadata/annotations",
        value: { [REVISION_ANNOTATION]: "3", [LAST_APPLIED]: "{}", note: "r2" },
      },
    ]);
  });

  it("rolls back to the given revision", () => {
    expect(planRestore(deployment("c"), REVISIONS, 1).patch?.[0]).toMatchObject({
      value: template("a"),
    });
  });

  it("does nothing if the template already matches", () => {
    expect(planRestore(deployment("c"), REVISIONS, 3).patch).toBeUndefined();
  });

  it("fails without history, for an unknown revision, and while paused", () => {
    const [only] = REVISIONS;
    expect(() => planRestore(deployment("a"), only ? [only] : [], 0)).toThrow(
      'no rollout history found for deployment "web"',
    );
    expect(() => planRestore(deployment("c"), REVISIONS, 77)).toThrow(
      "unable to find specified revision 77 in history",
    );
    expect(() => planRestore(deployment("c", true), REVISIONS, 0)).toThrow(
      "cannot rollback a paused",
    );
  });
});

import { ApiError, DEPLOYMENTS } from "@sagong/api";
import { describe, expect, it } from "vitest";
import type { ClusterAccess } from "../cluster-access.ts";
import { AnswerCache } from "../lasting-answers.ts";
import { readTimeline } from "./read-timeline.ts";

const HOUR_MS = 3_600_000;
const CREATED_MS = 10 * HOUR_MS;
const WEB = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: {
    namespace: "shop",
    name: "web",
    uid: "1",
    resourceVersion: "5",
    creationTimestamp: new Date(CREATED_MS).toISOString(),
  },
  spec: { replicas: 1, template: {} },
  status: { readyReplicas: 1, updatedReplicas: 1 },
};

/** A cluster with one deployment and a history that has just begun, as after restoring a backup. */
function clusterAt(wallMs: number): ClusterAccess {
  const calls = {
    list: async ({ resource }: { readonly resource: string }) => ({
      items: resource === DEPLOYMENTS.resource ? [WEB] : [],
    }),
    json: async ({ path }: { readonly path: string }) => {
      if (path.startsWith("/sagong/history")) return { first: WEB, changes: [] };
      if (path.startsWith("/sagong/changes")) return { changes: [] };
      throw new ApiError("Expired", "the store no longer has this state, and no history is kept");
    },
  };
  const cluster = {
    isForeign: async () => false,
    lasting: new AnswerCache(),
    session: {
      calls,
      clock: { wallMs: () => wallMs },
      resources: { byKind: () => undefined },
    },
    resource: async (type: string) =>
      type === "deployments.apps"
        ? DEPLOYMENTS
        : { group: "", version: "v1", resource: type, kind: type, namespaced: true },
  };
  return cluster as unknown as ClusterAccess; // The timeline uses nothing else.
}

describe("readTimeline() when the history starts within the range", () => {
  const nowMs = CREATED_MS + HOUR_MS;

  it("shows the workloads", async () => {
    const { rows } = await readTimeline({ hours: 24, namespace: undefined }, clusterAt(nowMs));
    expect(rows.map(({ name }) => name)).toEqual(["web"]);
  });

  it("shows no health before a workload was created", async () => {
    const { rows } = await readTimeline({ hours: 24, namespace: undefined }, clusterAt(nowMs));
    expect(rows[0]?.periods).toEqual([
      { fromMs: CREATED_MS, toMs: nowMs, health: "healthy", text: "1 of 1 pods ready" },
    ]);
  });
});

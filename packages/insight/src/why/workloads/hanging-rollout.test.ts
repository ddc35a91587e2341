/**
 * Tests the explanation of a stuck rollout: who started it, and who set the limit that blocks it.
 */
import { DEPLOYMENTS, type KubeObject } from "@sagong/api";
import type { Event } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import type { Answer } from "../answer.ts";
import type { PastChange } from "../questions.ts";
import { explainFirstObject } from "../testing/why-of.ts";

const WEB = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { namespace: "shop", name: "web", uid: "web" },
  spec: { replicas: 2 },
  status: { replicas: 2, availableReplicas: 2 },
};
const NEW_PODS = {
  apiVersion: "apps/v1",
  kind: "ReplicaSet",
  metadata: {
    namespace: "shop",
    name: "web-2",
    uid: "web-2",
    ownerReferences: [{ kind: "Deployment", name: "web", uid: "web", controller: true }],
  },
  spec: { replicas: 1 },
} as unknown as KubeObject;
const REFUSED = {
  apiVersion: "v1",
  kind: "Event",
  metadata: {},
  involvedObject: { name: "web-2" },
  reason: "FailedCreate",
  message: 'pods "web-2-x" is forbidden: exceeded quota: team, requested: pods=1, limited: pods=2',
} as Event;

const change = (author: string, more: Partial<PastChange>): PastChange => ({
  revision: 7,
  ms: Date.parse("2026-01-01T00:06:00Z"),
  author,
  what: "changed",
  fields: [],
  ...more,
});
const IMAGE = "spec.template.spec.containers[main].image";
const CHANGES = {
  web: [change("ben", { fields: [{ field: IMAGE, before: "web:1", after: "web:2" }] })],
  team: [change("cleo", { what: "created" })],
};

function lines({ about, text, help = [], causes = [] }: Answer): readonly string[] {
  return [`${about} ${text}`, ...help, ...causes.flatMap(lines)];
}

it("names the change that started the rollout, and the author of the blocking quota", () => {
  const answer = explainFirstObject(DEPLOYMENTS, {
    objects: [WEB, NEW_PODS, REFUSED],
    changes: CHANGES,
  });
  expect(lines(answer)).toEqual([
    "deployment/web is rolling out: 0 of 2 changed, 2 of 2 pods available",
    "replicaset/web-2 has 0 of 1 pod, 0 ready",
    "replicaset/web-2 cannot create its pods",
    "set a higher limit in resourcequota/team, or use fewer and smaller pods",
    expect.stringMatching(/^resourcequota\/team has no room.*; it was created 4m ago by cleo$/),
    `deployment/web was changed 4m ago by ben: ${IMAGE}: web:1 → web:2`,
    "if that change is the cause: sagong undo deployment/web -n shop",
  ]);
  expect(answer.causes?.at(-1)?.change).toMatchObject({ type: "deployments.apps", revision: 7 });
});

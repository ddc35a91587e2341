import { expect, it } from "vitest";
import { possibleOwners } from "./owner-names.ts";

const ownersOf = (kind: string, name: string): readonly string[] =>
  possibleOwners({ kind, name }).map((owner) => `${owner.kind}/${owner.name}`);

it("possibleOwners() finds workloads by the generated names of their pods", () => {
  expect(ownersOf("Pod", "web-api-5d8f7c9-x2k4z")).toEqual([
    "Pod/web-api-5d8f7c9-x2k4z",
    "Deployment/web-api",
    "DaemonSet/web-api-5d8f7c9",
  ]);
  expect(ownersOf("Pod", "db-0")).toEqual(["Pod/db-0", "StatefulSet/db"]);
  expect(ownersOf("Pod", "shop-api")).toEqual(["Pod/shop-api"]);
  expect(ownersOf("ReplicaSet", "web-5d8f7c9")).toEqual([
    "ReplicaSet/web-5d8f7c9",
    "Deployment/web",
  ]);
  expect(ownersOf("Node", "node-1")).toEqual(["Node/node-1"]);
});

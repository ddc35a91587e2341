import { BACKUP } from "@sagong/api/extensions";
import { expect, it } from "vitest";
import { listPlannedClaims } from "./restore-first.ts";

it("listPlannedClaims() finds the claims with backups, also those of a StatefulSet's templates", () => {
  const spec = {
    containers: [],
    volumes: [{ name: "v", persistentVolumeClaim: { claimName: "uploads" } }],
  };
  const template = { metadata: { annotations: { [BACKUP]: "keys" } }, spec };
  const volumeClaimTemplates = [{ metadata: { name: "data" } }];
  const objects = [
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "keys" },
      stringData: { repository: "/r" },
    },
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "uploads" } },
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "cache" } },
    {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: { name: "db" },
      spec: { replicas: 2, template, volumeClaimTemplates },
    },
  ];
  expect(
    listPlannedClaims(objects).map(({ claim, entries }) => [claim.metadata.name, entries]),
  ).toEqual(["data-db-0", "uploads", "data-db-1"].map((name) => [name, { repository: "/r" }]));
});

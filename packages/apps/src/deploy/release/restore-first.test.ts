import { Readable } from "node:stream";
import { BACKUP } from "@sagong/addons/annotations";
import { forbidden, type Resource } from "@sagong/api";
import { RESTORED_AT } from "@sagong/api/extensions";
import { LOCAL_PROVISIONER } from "@sagong/api/types";
import { realClock } from "@sagong/base/real";
import type { Session } from "@sagong/client/session";
import { expect, it } from "vitest";
import { listPlannedClaims, planFirstRestores } from "./restore-first.ts";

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

it("listPlannedClaims() finds the claims with backups, also those of a StatefulSet's templates", () => {
  expect(
    listPlannedClaims(objects).map(({ claim, entries }) => [claim.metadata.name, entries]),
  ).toEqual(["data-db-0", "uploads", "data-db-1"].map((name) => [name, { repository: "/r" }]));
});

it("planFirstRestores() lets no member of a team start a volume empty in a restored cluster", async () => {
  const plan = (bound: readonly string[]) => {
    const items = bound.map((name) => ({ metadata: { name }, spec: { volumeName: name } }));
    const calls = {
      get: async () => ({ metadata: { annotations: { [RESTORED_AT]: "2027-01-01T00:00:00Z" } } }),
      list: async (_resource: Resource, options?: object) => {
        if (options) return { items };
        throw forbidden("only in the namespace");
      },
    };
    return planFirstRestores({ calls, namespace: "shop" } as unknown as Session, objects, false);
  };
  await expect(plan(["data-db-0", "data-db-1"])).rejects.toThrow(
    /^uploads may have backups .* administrator .* --no-restore/,
  );
  expect(await plan(["data-db-0", "data-db-1", "uploads"])).toEqual([]);
});

it("planFirstRestores() refuses a first release whose backup folder cannot be read", async () => {
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const items: Readonly<Record<string, readonly object[]>> = {
    storageclasses: [{ metadata: { name: "local", annotations }, provisioner: LOCAL_PROVISIONER }],
    nodes: [
      { metadata: { name: "a" }, status: { conditions: [{ type: "Ready", status: "True" }] } },
    ],
  };
  const calls = {
    get: async () => ({ metadata: { creationTimestamp: "2027-01-01T00:00:00Z" } }),
    list: async ({ resource }: Resource) => ({ items: items[resource] ?? [] }),
    stream: async () => Readable.from([]),
    json: async () => ({ error: "the folder /r is not allowed" }),
    warn: () => {},
  };
  const { signal } = new AbortController();
  const session = { calls, namespace: "shop", clock: realClock(), signal } as unknown as Session;
  await expect(planFirstRestores(session, objects, true)).rejects.toThrow(
    /may have backups.*the folder \/r is not allowed.*--no-restore/,
  );
});

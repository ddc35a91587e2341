import { PERSISTENT_VOLUMES } from "@sagong/api";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { realClock } from "@sagong/base/real";
import { openMemoryCluster } from "@sagong/insight/fork";
import { expect, it } from "vitest";
import { describeStrandedClaims } from "./left-claims.ts";

const volumeOn = (node: string): PersistentVolume => ({
  metadata: { name: `data-on-${node}` },
  spec: {
    accessModes: ["ReadWriteOnce"],
    capacity: { storage: "1Gi" },
    claimRef: { namespace: "shop", name: `data-${node}` },
    local: { path: "/data" },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [
          { matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] },
        ],
      },
    },
  },
});

it("describeStrandedClaims() names the claims whose files are on the given machines", async () => {
  const cluster = await openMemoryCluster({ clock: realClock() });
  const { client } = cluster;
  for (const node of ["a", "b", "c"]) await client.create(PERSISTENT_VOLUMES, volumeOn(node));
  expect(await describeStrandedClaims(new Set(["b", "c"]), client)).toMatch(
    /^The files of these claims stay on b, c, .*: shop\/data-b, shop\/data-c\./,
  );
  expect(await describeStrandedClaims(new Set(["d"]), client)).toBeUndefined();
  await cluster.close();
});

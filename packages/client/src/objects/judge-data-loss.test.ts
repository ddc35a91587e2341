/** The plans of `insight/src/fork/deleted-data.test.ts` compare the judge with the controllers. */
import {
  keyOf,
  type KubeObject,
  NAMESPACES,
  type Resource,
  VOLUME_SNAPSHOT_CONTENTS,
  VOLUME_SNAPSHOTS,
} from "@sagong/api";
import { expect, it } from "vitest";
import { judgeDataLoss } from "./judge-data-loss.ts";

const SNAPSHOT = { metadata: { namespace: "shop", name: "night" } };
const SHOP = { metadata: { name: "shop" } };

it.each<[Resource, KubeObject, string, readonly string[]]>([
  [VOLUME_SNAPSHOTS, SNAPSHOT, "Delete", ["night", "content"]],
  [VOLUME_SNAPSHOTS, SNAPSHOT, "Retain", ["night"]],
  [NAMESPACES, SHOP, "Delete", ["night", "content"]],
  [NAMESPACES, { metadata: { name: "other" } }, "Delete", []],
])(
  "judgeDataLoss() follows a snapshot to its content, case %#",
  async (resource, deleted, deletionPolicy, expected) => {
    const spec = { deletionPolicy, volumeSnapshotRef: SNAPSHOT.metadata };
    const content = { metadata: { name: "content" }, spec };
    const losses = await judgeDataLoss({
      writes: [{ resource, key: keyOf(deleted) }],
      holders: [
        { resource: VOLUME_SNAPSHOTS, object: SNAPSHOT },
        { resource: VOLUME_SNAPSHOT_CONTENTS, object: content },
      ],
      read: async () => SNAPSHOT,
    });
    expect(losses.map(({ object }) => object.metadata.name)).toEqual(expected);
  },
);

import type { Pod } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { missingFolderHelp } from "./explain-lost-volumes.ts";

const POD: Pod = {
  metadata: { namespace: "shop", name: "db-0" },
  spec: {
    nodeName: "a",
    containers: [],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-db-0" } }],
  },
};

it("missingFolderHelp() names the missing folder, and says how to get an empty volume", () => {
  expect(missingFolderHelp(POD, { claim: "data-db-0", path: "/data/v" })).toEqual([
    "mount or copy the volume's files to /data/v on a",
    "if the files are lost: sagong backup start-empty data-db-0 -n shop",
  ]);
  expect(missingFolderHelp(POD, {})).toEqual([]);
});

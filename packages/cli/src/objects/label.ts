/** `sagong label`: changes labels of objects. */
import type { Command } from "@sagong/base/terminal";
import { metadataCommand } from "./metadata/change-metadata.ts";

export const labelCommand: Command = metadataCommand({
  name: "label",
  noun: "label",
  field: "labels",
  description: "Set, change and remove labels of objects.",
  examples: [
    "sagong label pod web team=shop",
    "sagong label pods -l app=web tier=front --overwrite",
    "sagong label node/node-1 disk-",
  ],
  outcome: ({ isSame, removesOnly }) =>
    isSame ? "not labeled" : removesOnly ? "unlabeled" : "labeled",
});

/** `sagong annotate`: changes annotations of objects. */
import type { Command } from "@sagong/base/terminal";
import { metadataCommand } from "./metadata/change-metadata.ts";

export const annotateCommand: Command = metadataCommand({
  name: "annotate",
  noun: "annotation",
  field: "annotations",
  description: "Set, change and remove annotations of objects.",
  examples: [
    'sagong annotate deployment web note="see the wiki"',
    "sagong annotate pods --all checked=yes --overwrite",
    "sagong annotate service/web note-",
  ],
  outcome: () => "annotated",
});

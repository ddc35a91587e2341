import { expect, it } from "vitest";
import { revisionBumpText, restoreSummary } from "./restore-summary.ts";

it("reports the same backup revision as the status command, and the revision bump separately", () => {
  const restored = { revision: 1_000_863, versions: 870 };
  expect(restoreSummary(restored, 1_000_000)).toBe(
    "revision 863 with 870 versions of keys (other records not counted)",
  );
  expect(revisionBumpText(restored, 1_000_000)).toBe(
    "raised the revision from 863 to 1000863, so that clients of the old store read everything again\n",
  );
});

it("reports no bump if the revision was not raised", () => {
  expect(revisionBumpText({ revision: 863, versions: 870 }, 0)).toBe("");
});

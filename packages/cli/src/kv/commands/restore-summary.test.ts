import { expect, it } from "vitest";
import { raisedText, restoreSummary } from "./restore-summary.js";

it("reports the backup's revision as status does, and the revision bump separately", () => {
  const restored = { revision: 1_000_863, versions: 870 };
  expect(restoreSummary(restored, 1_000_000)).toBe(
    "revision 863 with 870 versions of keys (other records not counted)",
  );
  expect(raisedText(restored, 1_000_000)).toBe(
    "raised the revision from 863 to 1000863, so that clients of the old store read everything again\n",
  );
});

it("reports no bump if the revision was not raised", () => {
  expect(raisedText({ revision: 863, versions: 870 }, 0)).toBe("");
});

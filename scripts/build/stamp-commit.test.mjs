import { readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { commitOf, withCommitStamp } from "./stamp-commit.mjs";

it("commitOf() is the checkout's commit, and empty outside a checkout", () => {
  expect(commitOf(fileURLToPath(new URL(".", import.meta.url)))).toMatch(/^[0-9a-f]{40}$/);
  expect(commitOf(tmpdir())).toBe("");
});

it("withCommitStamp() finds the constant in the source, and replaces an older commit", () => {
  const source = readFileSync(
    new URL("../../packages/base/src/versions.ts", import.meta.url),
    "utf8",
  );
  const stamped = withCommitStamp(source, "0abc");
  expect(stamped).toContain('SAGONG_COMMIT = "0abc"');
  expect(withCommitStamp(stamped, "")).toBe(source);
});

import { expect, it } from "vitest";
import { scheduleOf } from "./backup-flags.ts";

it("scheduleOf() changes only the given settings", () => {
  expect(scheduleOf({}, undefined)).toBeUndefined();
  const known = { dir: undefined, command: "upload", everyMs: 12 * 3_600_000, keep: 14 };
  expect(scheduleOf({ backupCommand: "upload" }, undefined)).toEqual(known);
  expect(scheduleOf({}, known)).toEqual(known);
  expect(scheduleOf({ backupEvery: 0 }, known)).toEqual({ ...known, everyMs: 0 });
  const changed = { dir: "/b", command: undefined, everyMs: 12 * 3_600_000, keep: 9 };
  expect(scheduleOf({ backupDir: "/b", backupCommand: "", backupKeep: 9 }, known)).toEqual(changed);
});

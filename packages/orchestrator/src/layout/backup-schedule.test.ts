import { expect, it } from "vitest";
import { backupName, backupsOf, readSchedule } from "./backup-schedule.ts";

it("backupsOf() lists only the backups of one machine, newest first", () => {
  const times = [20, 22, 21].map((day) => Date.UTC(2026, 11, day, 1, 2, 3));
  const names = times.map((atMs) => backupName("a", atMs));
  const others = [backupName("a-b", 0), backupName("b", 0), "a-notes.tar", `${names[0]}.part`];
  expect(backupsOf("a", [...names, ...others])).toEqual([
    { name: "a-20261222T010203Z.tar", atMs: times[1] },
    { name: "a-20261221T010203Z.tar", atMs: times[2] },
    { name: "a-20261220T010203Z.tar", atMs: times[0] },
  ]);
});

it("readSchedule() reads a record's schedule, and rejects invalid values", () => {
  const schedule = { dir: "/b", command: undefined, everyMs: 60_000, keep: 3 };
  expect(readSchedule(JSON.parse(JSON.stringify(schedule)))).toEqual(schedule);
  for (const value of [null, "daily", { ...schedule, keep: 0 }, { everyMs: 60_000 }]) {
    expect(readSchedule(value)).toBeUndefined();
  }
});

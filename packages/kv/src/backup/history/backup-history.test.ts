import { expect, it } from "vitest";
import { type BackupFile, fileName, NONE, parseFileName } from "./backup-files.ts";
import { expiredFiles, historyOf } from "./backup-history.ts";

/** `a:1-5` has the changes of run a after revision 1, and `b<a:7` is a snapshot of a's child b. */
function filesOf(text: string): readonly BackupFile[] {
  return text.split(" ").map((name, timeMs) => {
    const [, id = "", parent = NONE, after, last] =
      /^(\w)(?:<(\w))?:(\d+)-?(\d+)?$/.exec(name) ?? [];
    const kind = last === undefined ? "db" : "changes";
    const revisions = { after: Number(after), revision: Number(last ?? after) };
    return { name, kind, run: { owner: NONE, parent, id }, ...revisions, timeMs, mark: NONE };
  });
}

const namesOf = (files: readonly BackupFile[]): string => files.map(({ name }) => name).join(" ");

it.each([
  ["uses a merged file in place of small ones", "a:1 a:1-2 a:2-3 a:1-3 a:3-4", "a:1 a:1-3 a:3-4"],
  ["leaves a parent where its child begins", "a:1 a:1-5 a:5-7 a:6 b<a:3-9", "a:1 a:1-5 b<a:3-9"],
  ["never joins two branches", "a:1 a:1-3 b<a:3-6 c<a:3-6 d<b:6-8", "a:1 a:1-3 b<a:3-6 d<b:6-8"],
  ["continues after a compaction", "a:1 a:1-3 b:8-9 b:9", "a:1 b:9 a:1-3 b:8-9"],
])("historyOf() %s", (_, files, expected) => {
  const { snapshots, changes, missing } = historyOf(filesOf(files));
  expect(namesOf([...snapshots, ...changes])).toBe(expected);
  expect(missing).toEqual([]);
});

it.each([
  ["a:1 a:1-3 a:5-7", 3, 5],
  ["a:1 a:3-5", 1, 3],
  ["a:1 a:1-3 b<a:5-7", 3, 5],
  ["a:1 a:1-3 c<b:5-7", 3, 5],
  ["a:1 a:1-3 b:8 b:9-10", 8, 9],
])("historyOf() finds the missing changes in %s", (files, after, revision) => {
  expect(historyOf(filesOf(files)).missing).toEqual([{ after, revision }]);
});

it.each([
  ["the last snapshot before the time", "a:1 a:1-3 a:3-6 a:5 a:6-9 a:9", 4, "a:1 a:1-3"],
  ["the only snapshot, however old", "a:1 a:1-3 a:3-6", 99, ""],
  ["the base of a second run that still writes", "a:1 a:1-3 a:3-6 a:6 b<a:3-8 a:6-9", 3, ""],
  [
    "no base for a second run that has ended",
    "a:1 a:1-3 b<a:3-4 a:3-6 a:6 a:6-9",
    4,
    "a:1 a:1-3 b<a:3-4",
  ],
])("expiredFiles() keeps %s", (_, files, sinceMs, expected) => {
  expect(namesOf(expiredFiles(filesOf(files), sinceMs))).toBe(expected);
});

it("parseFileName() reads what fileName() writes, and ignores other names", () => {
  const run = { owner: "0123abcd", parent: NONE, id: "89abcdef" };
  const file = { kind: "changes", run, after: 5, revision: 9, timeMs: 1e12, mark: NONE } as const;
  const name = `${fileName(file)}.age`;
  expect(parseFileName(name)).toEqual({ ...file, name });
  expect([`${name}.part`, `other/${name}`, "backup.lock"].filter(parseFileName)).toEqual([]);
});

import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { readTarget } from "../target.ts";
import { checkStoppedFolder } from "./stopped-folder.ts";

const RECORD = { format: 1, members: 3, hasRun: true };

it.each([
  [RECORD, [1, 2, 3], /^none$/],
  [{ ...RECORD, hasRun: false }, [], /^none$/],
  [undefined, [], /^none$/],
  [RECORD, [1, 3], /the data of store-2 in .* sagong start --refill-members/],
  [RECORD, [1], /the data of store-2, store-3 in .* sagong kv snapshot restore BACKUP/],
  [undefined, [1, 2, 3], /but no Sagong cluster.* --restore-from BACKUP/],
])("reports what a start would refuse: %j with the members %j", (record, members, said) => {
  const dataDir = mkdtempSync(join(tmpdir(), "sagong-stopped-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  if (record) writeFileSync(join(dataDir, "cluster.json"), JSON.stringify(record));
  for (const number of members) {
    const folder = join(dataDir, `store-${number}`, "member");
    mkdirSync(join(folder, "log"), { recursive: true });
    writeFileSync(join(folder, "identity.json"), "{}");
  }
  const before = readdirSync(dataDir, { recursive: true });
  const finding = checkStoppedFolder(readTarget({ dataDir }));
  expect(
    finding?.level === "problem" ? `${finding.message} ${finding.fix}` : (finding?.level ?? "none"),
  ).toMatch(said);
  expect(readdirSync(dataDir, { recursive: true })).toEqual(before);
});

import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { ClusterRecord } from "../layout/cluster-record.ts";
import { type BackupContents, readArchive, writeArchive } from "./backup-archive.ts";

const dir = mkdtempSync(join(tmpdir(), "sagong-archive-"));
afterAll(() => rmSync(dir, { recursive: true }));

const CONTENTS: BackupContents = {
  record: { format: 1, members: 1, hasRun: true },
  keys: { "ca.key": "a key\n", "etcd/ca.crt": "a certificate\n" },
};
const path = join(dir, "cluster.tar");

describe("a backup", () => {
  it("is an owner-only tar file with the record, the keys and the snapshot", async () => {
    const snapshot = Buffer.alloc(70_000, "data");
    writeFileSync(join(dir, "from.db"), snapshot);
    const size = await writeArchive(path, CONTENTS, join(dir, "from.db"));
    expect(statSync(path)).toMatchObject({ size, mode: 0o100600 });
    expect(execFileSync("tar", ["-tf", path], { encoding: "utf8" })).toBe(
      "cluster.json\npki/ca.key\npki/etcd/ca.crt\nsnapshot.db\n",
    );
    expect(await readArchive(path)).toMatchObject(CONTENTS);
    expect(await readArchive(path, join(dir, "to.db"))).toMatchObject(CONTENTS);
    expect(readFileSync(join(dir, "to.db")).equals(snapshot)).toBe(true);
    expect(readdirSync(dir).toSorted()).toEqual(["cluster.tar", "from.db", "to.db"]);
  });

  it("is rejected with a reason if it is truncated or not a backup", async () => {
    const cut = join(dir, "cut.tar");
    writeFileSync(cut, readFileSync(path).subarray(0, 40_000));
    await expect(readArchive(cut, join(dir, "cut.db"))).rejects.toThrow(
      /^Cannot restore .*cut.tar: .*it ends .* before the end of "snapshot.db"; expected a file of/,
    );
    await expect(readArchive(cut)).rejects.toThrow(/it ends .* before the end/);
    const keys = join(dir, "keys.tar");
    writeFileSync(keys, readFileSync(path).subarray(0, 3 * 1024));
    await expect(readArchive(keys)).rejects.toThrow("it contains no snapshot.db; expected a file");
    await expect(readArchive(join(dir, "from.db"))).rejects.toThrow(
      /^Cannot restore .*from.db: Cannot read the archive: /,
    );
    await expect(readArchive(join(dir, "none"))).rejects.toThrow(/ENOENT/);
  });

  it("is refused if a newer version wrote it", async () => {
    const newer = join(dir, "newer.tar");
    const record = { ...CONTENTS.record, format: 2 } as unknown as ClusterRecord;
    await writeArchive(newer, { ...CONTENTS, record }, join(dir, "from.db"));
    await expect(readArchive(newer)).rejects.toThrow(
      `Cannot restore ${newer}: its format is 2, expected 1: a newer version wrote it; expected a file of`,
    );
  });
});

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeUtf8 } from "@sagong/base";
import { expect, it } from "vitest";
import { Event, KeyValue } from "../../gen/kv.ts";
import { BackupRecord } from "../../gen/store.ts";
import { ChangeWriter } from "./change-writer.ts";

const put = (modRevision: number, value: string): Event =>
  Event.create({
    kv: KeyValue.create({ key: encodeUtf8("a"), value: encodeUtf8(value), modRevision }),
  });

it("detects that the store's history has diverged from the backup, even after a restart", async () => {
  const dir = await mkdtemp(join(tmpdir(), "sagong-changes-"));
  try {
    const first = await ChangeWriter.open(dir, 1n);
    await first.begin(5);
    await first.append(BackupRecord.create({ timeMs: 1, revision: 6, events: [put(6, "old")] }));
    await first.endFile();
    await first.close();
    const second = await ChangeWriter.open(dir, 1n);
    expect(second.contradicts([put(6, "old"), put(7, "more")])).toBe(false);
    expect(second.contradicts([put(6, "new"), put(7, "more")])).toBe(true);
    await second.close();
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
});

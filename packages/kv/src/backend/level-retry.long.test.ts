import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, it, onTestFinished } from "vitest";
import { levelDatabases } from "./level-databases.ts";

const VALUE = randomBytes(50_000);

it.for([
  { title: "is repeated if room was made", makesRoom: true, stored: [1, 2, 3] },
  { title: "fails and leaves the earlier ones if none was made", makesRoom: false, stored: [1] },
])("a batch that finds the disk full $title", async ({ makesRoom, stored }, { skip }) => {
  if (process.getuid?.() !== 0 && process.env["CI"] !== "true") skip("needs root");
  const disk = mkdtempSync(`${tmpdir()}/sagong-level-retry-`);
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", disk]);
  onTestFinished(() => {
    execFileSync("umount", ["-l", disk]);
    rmSync(disk, { recursive: true });
  });
  const free = () => rmSync(`${disk}/rest`, { force: true });
  const makeRoom = async () => (makesRoom ? free() : undefined);
  const open = () => levelDatabases.open(`${disk}/store`, { writeBufferBytes: 1e6, makeRoom });
  const db = await open();
  const put = (key: number) => {
    const batch = db.batch();
    batch.put(Uint8Array.of(key), VALUE);
    return batch.write({ sync: true });
  };
  await put(1);
  expect(() => writeFileSync(`${disk}/rest`, new Uint8Array(2e6))).toThrow("ENOSPC");
  const [{ status }] = await Promise.allSettled([put(2).then(() => put(3))]);
  expect(status).toBe(makesRoom ? "fulfilled" : "rejected");
  await db.close();

  free();
  const again = await open();
  expect([1, 2, 3].filter((key) => again.getSync(Uint8Array.of(key)))).toEqual(stored);
  await again.close();
});

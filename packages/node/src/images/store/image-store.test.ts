import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { OCI_MANIFEST } from "../format/manifest.ts";
import { FileOwners } from "./file-owners.ts";
import { ImageStore } from "./image-store.ts";

const clock = realClock();
let dir = "";
let store: ImageStore;

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "sagong-images-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  store = await ImageStore.open(dir, clock);
});

/** Adds an image with a unique layer, last used `ageMs` ago. */
async function addImage(name: string, size: number, ageMs = 60_000): Promise<string> {
  const put = async (text: string) => ({
    mediaType: "",
    digest: await store.blobs.put(Buffer.from(text)),
    size: text.length,
  });
  const layer = await put(name.padEnd(size, "."));
  const config = await put(JSON.stringify({ name, rootfs: { type: "layers", diff_ids: [] } }));
  const text = JSON.stringify({
    schemaVersion: 2,
    mediaType: OCI_MANIFEST,
    config,
    layers: [layer],
  });
  const target = await put(text);
  await store.name([name], target);
  const then = (clock.wallMs() - ageMs) / 1000;
  for (const { digest } of [layer, config, target])
    utimesSync(store.blobs.path(digest), then, then);
  return layer.digest;
}

const listImageNames = async (): Promise<string[]> =>
  (await store.list()).map(({ name }) => name).toSorted();

describe("ImageStore", () => {
  it("open() closes the folder to other accounts", async () => {
    chmodSync(dir, 0o755);
    await ImageStore.open(dir, clock);
    expect(statSync(dir).mode & 0o777).toBe(0o700);
  });

  it("collectGarbage() removes the least recently used images first, and keeps images in use", async () => {
    await addImage("old", 10_000, 90_000);
    await addImage("older-but-used", 10_000, 120_000);
    await addImage("young", 10_000, 30_000);
    const { names: removed, freedBytes } = await store.collectGarbage({
      bytesMax: 22_000,
      inUse: new Set(["older-but-used"]),
    });
    expect(removed).toEqual(["old"]);
    expect(freedBytes).toBeGreaterThan(10_000);
    expect(await listImageNames()).toEqual(["older-but-used", "young"]);
    expect((await store.collectGarbage({ bytesMax: 0 })).names).toHaveLength(2);
    expect(await store.blobs.list()).toEqual([]);
  });

  it("collectGarbage() keeps layers that a running pull needs", async () => {
    const layer = await addImage("base", 100);
    const hold = await store.createHold();
    expect(await hold.claim([layer, `sha256:${"0".repeat(64)}`])).toEqual(new Set([layer]));
    await store.removeNames(["base"]);
    await store.collectGarbage();
    expect(await store.blobs.find(layer)).toBeDefined();
    await hold.release();
    await store.collectGarbage();
    expect(await store.blobs.find(layer)).toBeUndefined();
  });

  it("collectGarbage() keeps old content that another process stores again meanwhile", async () => {
    const layer = await addImage("base", 4);
    await store.removeNames(["base"]);
    const other = await ImageStore.open(dir, clock);
    const hold = await other.createHold();
    onTestFinished(() => hold.release());
    const remove = store.blobs.remove.bind(store.blobs);
    const probes = vi.spyOn(other.blobs.owners, "isAlive");
    let stored: Promise<string> | undefined;
    vi.spyOn(store.blobs, "remove").mockImplementation(async (digest) => {
      stored ??= other.blobs.put(Buffer.from("base"));
      // The writer ends, or waits for the lock.
      let hasEnded = false;
      void stored.then(() => (hasEnded = true));
      await vi.waitUntil(() => hasEnded || probes.mock.calls.length > 0, { timeout: 20_000 });
      await remove(digest);
    });
    await store.collectGarbage();
    expect(await stored).toBe(layer);
    expect(await store.blobs.find(layer)).toBeDefined();
  });

  it("detects a corrupt image, and can remove it", async () => {
    await addImage("web", 100);
    const [image] = await store.list();
    truncateSync(store.blobs.path(image?.target.digest ?? ""), 10);
    await expect(store.blobs.read(image?.target.digest ?? "")).rejects.toThrow(
      "its content does not match its digest",
    );
    await store.removeNames(["web"]);
    await store.collectGarbage();
    expect(await store.blobs.list()).toEqual([]);
  });

  it("loses no image name when many names are added concurrently", async () => {
    const other = await ImageStore.open(dir, clock);
    const target = { mediaType: "", digest: await store.blobs.put(Buffer.from("{}")), size: 2 };
    const all = Array.from({ length: 20 }, (_, at) => `name-${at}`);
    await Promise.all(all.map((name, at) => (at % 2 ? store : other).name([name], target)));
    expect(await listImageNames()).toEqual(all.toSorted());
    expect(readdirSync(join(dir, "holds")).filter((file) => file.startsWith("lock"))).toEqual([]);
  });
});

it("FileOwners.withLock() takes over the lock of a killed process", async () => {
  const holder = spawn("sleep", ["60"]);
  await once(holder, "spawn");
  const { identifyProcess } = await import("@sagong/base/real");
  writeFileSync(join(dir, "lock"), JSON.stringify(identifyProcess(holder.pid ?? 0)));
  let isTaken = false;
  const taken = new FileOwners(dir).withLock(clock, async () => {
    isTaken = true;
    return Promise.resolve(readdirSync(dir).filter((file) => file.startsWith("lock")));
  });
  await new Promise((resolve) => clock.schedule(30, () => resolve(undefined)));
  expect(isTaken).toBe(false);
  holder.kill("SIGKILL");
  expect(await taken).toEqual(["lock"]);
});

import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { realClock } from "@sagong/base/real";
import { digestOf, ImageStore } from "@sagong/node/images";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { receiveBlob } from "./receive-blob.ts";

const clock = realClock();
const CONTENT = Buffer.from("0123456789");
const digest = digestOf(CONTENT);
let store: ImageStore;

beforeEach(async () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-receive-blob-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  store = await ImageStore.open(dir, clock);
});

function receive(body: Readable, { offset = 0, isCompressed = false } = {}): Promise<void> {
  return receiveBlob(store, { digest, size: CONTENT.length, offset, body, isCompressed }, clock);
}

const whole = (content: string | Buffer): Readable => Readable.from([Buffer.from(content)]);

/** Uploads `text`, and then cuts the connection. */
async function receiveBeginning(text: string): Promise<void> {
  const chunks = [Buffer.from(text)];
  const body = new Readable({
    highWaterMark: 0,
    read: () => void (chunks.length > 0 ? body.push(chunks.pop()) : body.destroy(new Error("cut"))),
  });
  await expect(receive(body)).rejects.toMatchObject({ reason: "unreachable" });
}

async function expectNothingStored(): Promise<void> {
  expect(await store.blobs.list()).toEqual([]);
  expect(readdirSync(join(store.dir, "incoming"))).toEqual([]);
}

describe("receiveBlob()", () => {
  it("stores no blob after a cut, and continues with a compressed rest", async () => {
    await receiveBeginning("0123");
    expect(await store.blobs.list()).toEqual([]);
    expect(await store.blobs.resumableBytes(digest)).toBe(4);
    await receive(whole(gzipSync("456789")), { offset: 4, isCompressed: true });
    expect(readFileSync(store.blobs.path(digest))).toEqual(CONTENT);
  });

  it("keeps the beginning when an upload continues at a wrong byte", async () => {
    await receiveBeginning("0123");
    await expect(receive(whole("56789"), { offset: 5 })).rejects.toThrow(/byte 5, expected 4/);
    expect(await store.blobs.resumableBytes(digest)).toBe(4);
  });

  it("drops a damaged beginning, and asks for a repetition", async () => {
    await receiveBeginning("0xx3");
    await expect(receive(whole("456789"), { offset: 4 })).rejects.toMatchObject({
      reason: "unreachable",
    });
    await expectNothingStored();
  });

  it.each([
    ["has another digest", whole("0123456780"), false],
    ["expands beyond its size", whole(gzipSync(Buffer.alloc(1_000_000))), true],
  ])("stores nothing when the content %s", async (_, body, isCompressed) => {
    await expect(receive(body, { isCompressed })).rejects.toMatchObject({ reason: "damaged" });
    await expectNothingStored();
  });
});

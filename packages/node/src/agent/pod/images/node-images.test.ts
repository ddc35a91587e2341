import { tmpdir } from "node:os";
import { silentLogger, VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import type { RuntimeImage } from "../../runtime/image-service.ts";
import { NodeImages, type NodeImagesDependencies } from "./node-images.ts";

const MINUTE_MS = 60_000;
const sent = (name: string): string => `sagong.alt/shop/${name}@sha256:${"a".repeat(64)}`;
const imageOf = (id: string, more: Partial<RuntimeImage> = {}): RuntimeImage => ({
  id,
  tags: [],
  digests: [sent(id)],
  sizeBytes: 1,
  ...more,
});

it("NodeImages removes an image of an expired release after an idle hour, although the disk has room", async () => {
  const clock = new VirtualClock(1_000_000);
  const present = new Map(
    [
      ...["expired", "kept", "running", "sent-again", "renamed"].map((id) => imageOf(id)),
      imageOf("shared", { digests: [sent("shared"), sent("kept")] }),
      imageOf("built", { tags: ["built:1"] }),
      imageOf("pulled", { digests: ["nginx@sha256:0"] }),
    ].map((image) => [image.id, image]),
  );
  const removed: string[] = [];
  const service = {
    listImages: async () => [...present.values()],
    removeImage: async (id: string) => void (present.delete(id) && removed.push(id)),
    usage: async () => ({ path: tmpdir() }),
  };
  const images = new NodeImages({
    clock,
    logger: silentLogger,
    runtime: { listContainers: async () => [{ imageRef: "running" }] },
    imageAccess: { pruneRecords: () => {} },
    volumeImages: service,
    isKept: async (name: string) => name === sent("kept"),
    isExpired: async (name: string) => name !== sent("kept"),
    diskSpace: async () => ({ freeBytes: 99, totalBytes: 100 }),
  } as unknown as NodeImagesDependencies); // The class calls nothing else.
  const pass = async (minutes: number): Promise<void> => {
    for (let minute = 0; minute < minutes; minute++) {
      await new Promise(setImmediate);
      clock.advance(MINUTE_MS);
    }
  };
  images.start();
  await pass(55);
  expect(removed).toEqual([]);
  images.noteWanted(sent("sent-again"));
  present.set("renamed", imageOf("renamed", { digests: [sent("renamed"), sent("new")] }));
  await pass(15);
  expect(removed).toEqual(["expired"]);
  await pass(60);
  expect(removed).toEqual(["expired", "sent-again", "renamed"]);
  await images.close();
});

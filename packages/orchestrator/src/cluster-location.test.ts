import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { claimLocation, type ClusterSettings } from "./cluster-location.ts";

it("claimLocation() refuses images on the machine's network without the setting", async () => {
  await expect(claimLocation({ containers: "images" }, {})).rejects.toThrow('network: "host"');
});

it("claimLocation() lets a folder run images after one start with the setting", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "sagong-location-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const refusesImages = async (settings: ClusterSettings): Promise<boolean | undefined> => {
    const location = await claimLocation({ dataDir, ...settings }, {});
    await location.leave();
    return location.layout.refusesImages;
  };
  expect(await refusesImages({})).toBe(true);
  expect(await refusesImages({ network: "host" })).toBe(false);
  expect(await refusesImages({})).toBe(false);
});

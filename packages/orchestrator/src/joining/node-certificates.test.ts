import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VirtualClock } from "@sagong/base";
import { openPki } from "@sagong/client/pki";
import { expect, it, onTestFinished } from "vitest";
import { writeServingPair } from "./joined-cluster.ts";
import { readServingCertificate } from "./node-certificates.ts";

it("readServingCertificate() ignores an empty certificate or key file, so a new pair is requested", async () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-serving-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const place = { address: "127.0.0.1", clock: new VirtualClock() };
  const { apiServer: pair } = await openPki(dir, place);
  writeServingPair(dir, pair);
  expect(readServingCertificate(dir, place)).toEqual(pair);
  for (const damage of [{ key: "" }, { cert: "" }]) {
    writeServingPair(dir, { ...pair, ...damage });
    expect(readServingCertificate(dir, place)).toBeUndefined();
  }
});

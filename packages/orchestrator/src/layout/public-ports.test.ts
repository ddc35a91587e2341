import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { readRecord, writeRecord } from "./cluster-record.ts";
import { componentFlags } from "./component-commands.ts";
import { clusterLayout } from "./layout.ts";
import { applyPublicPorts } from "./public-ports.ts";

it("applyPublicPorts() follows the record until a flag changes it", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "public-ports-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  writeRecord(dataDir, { format: 1, members: 1, publicPorts: true });
  const options = { dataDir, members: 1, nodes: 1, portOffset: 0 };
  const layout = clusterLayout({ ...options, isInNamespace: true });
  await expect(applyPublicPorts(layout, undefined)).rejects.toThrow("this needs root");
  const closed = await applyPublicPorts(layout, false);
  expect(componentFlags(closed, "ingress")).not.toHaveProperty("public-listen");
  expect(readRecord(dataDir)?.publicPorts).toBeUndefined();
});

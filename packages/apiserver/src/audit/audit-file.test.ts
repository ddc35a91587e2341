import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MetricsRegistry, silentLogger, VirtualClock } from "@sagong/base";
import { afterEach, describe, expect, it } from "vitest";
import { AuditFile } from "./audit-file.ts";

const folder = mkdtempSync(join(tmpdir(), "sagong-audit-"));
const path = join(folder, "audit.log");
afterEach(() => rmSync(folder, { recursive: true }));

describe("AuditFile", () => {
  it("keeps the order of events, even if one is larger than a write batch", async () => {
    const clock = new VirtualClock();
    const file = new AuditFile(
      { path },
      { clock, logger: silentLogger, metrics: new MetricsRegistry() },
    );
    const events = ['"é"', `"${"ŝ".repeat(200_000)}"`, ...Array.from({ length: 9_000 }, String)];
    for (const event of events.slice(0, 5_000)) file.add(event);
    clock.advance(10);
    for (const event of events.slice(5_000)) file.add(event);
    await file.close();
    expect(readFileSync(path, "utf8")).toBe(`${events.join("\n")}\n`);
  });
});

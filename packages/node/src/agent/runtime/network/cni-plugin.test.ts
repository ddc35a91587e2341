import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { callPlugin, type CniResult, type PluginCall } from "./cni-plugin.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "sagong-plugin-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Calls a plug-in that is this shell script. */
function call(command: PluginCall["command"], script: string): Promise<CniResult | undefined> {
  writeFileSync(join(folder, "talker"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const place = { containerId: "c", namespace: "/run/netns/none", args: "", binDirs: [folder] };
  return callPlugin({ type: "talker" }, { ...place, command }, realClock());
}

describe("callPlugin()", () => {
  it.each(["CHECK", "DEL"] as const)("ignores what a successful %s prints", async (command) => {
    expect(await call(command, "echo all is well")).toBeUndefined();
  });

  it("rejects an ADD result that is not an object, and the error shows the result, not the warnings", async () => {
    await expect(call("ADD", "echo a warning >&2; echo all is well")).rejects.toThrow(
      'plugin type="talker" failed (add): all is well',
    );
  });

  it("reports the error of a failed plug-in", async () => {
    await expect(call("DEL", `echo '{ "msg": "no such bridge" }'; exit 1`)).rejects.toThrow(
      'plugin type="talker" failed (del): no such bridge',
    );
  });
});

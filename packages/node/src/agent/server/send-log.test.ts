/** Since Node 25, a file that is left open ends the process at the next garbage collection. */
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer, get, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parseLogQuery } from "../logs/log-query.ts";
import { sendLog } from "./send-log.ts";

describe.runIf(process.platform === "linux")("sendLog() closes the log's files", () => {
  const server = createServer();
  let folder: string;
  let response: ServerResponse;

  beforeEach(async () => {
    folder = mkdtempSync(`${tmpdir()}/sagong-send-log-`);
    writeFileSync(`${folder}/0.log.1`, "2026-01-01T00:00:00.000000000Z stdout F line\n");
    await once(server.listen(0, "127.0.0.1"), "listening");
    get({ host: "127.0.0.1", port: (server.address() as AddressInfo).port }).on("error", () => {});
    [, response] = await once(server, "request");
  });
  afterEach(async () => {
    response.destroy();
    await once(server.close(), "close");
    rmSync(folder, { recursive: true });
  });

  function send(): Promise<void> {
    const query = parseLogQuery(new URLSearchParams("follow=true"), { pod: "web", nowMs: 0 });
    const log = { path: `${folder}/0.log`, isRunning: async () => true };
    return sendLog(response, log, { query, clock: realClock() });
  }

  function isLogOpen(): boolean {
    const { dev, ino } = statSync(`${folder}/0.log.1`);
    return readdirSync("/proc/self/fd")
      .map((fd) => statSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false }))
      .some((file) => file?.dev === dev && file.ino === ino);
  }

  it("if the client has left while the log was looked up", async () => {
    await once(response.destroy(), "close");
    await send();
    expect(isLogOpen()).toBe(false);
  });

  it("if one of them cannot be opened", async () => {
    symlinkSync("0.log", `${folder}/0.log`);
    await expect(send()).rejects.toThrow("ELOOP");
    expect(isLogOpen()).toBe(false);
  });
});

import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { openStoreLog } from "./store-log.ts";

it("openStoreLog() writes each line to all outputs, in etcd's JSON format on request", async () => {
  const folder = await mkdtemp(join(tmpdir(), "sagong-store-log-"));
  const path = join(folder, "store.log");
  const said: string[] = [];
  const io = { out: (text: string) => said.push(`out ${text}`), err: () => said.push("err") };
  const log = openStoreLog(
    { logLevel: "info", logFormat: "json", logOutputs: ["stdout", path] },
    { io, clock: new VirtualClock() },
  );
  log.logger.info("became leader", { term: 2, id: 2n ** 63n });
  await log.close();
  const text = await readFile(path, "utf8");
  expect(JSON.parse(text)).toEqual({
    level: "info",
    ts: "2026-01-01T00:00:00.000Z",
    msg: "became leader",
    caller: "sagong/store",
    term: 2,
    id: "9223372036854775808",
  });
  expect(said).toEqual([`out ${text}`]);
  await rm(folder, { recursive: true });
});

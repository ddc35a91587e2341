import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { realClock } from "@sagong/base/real";
import { beforeEach, expect, it, vi } from "vitest";
import { CONTAINER_WRAPPER } from "./container-wrapper.ts";
import { OutputPump, type OutputPumpOptions, recoverOutput } from "./output-pump.ts";

let options: OutputPumpOptions;

beforeEach(() => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-pump-"));
  execFileSync("mkfifo", ["stdout", "stderr"], { cwd: folder });
  options = {
    folder,
    logPath: join(folder, "0.log"),
    clock: realClock(),
    onError: vi.fn<() => void>(),
  };
  return () => rmSync(folder, { recursive: true });
});

/** Blocks until the wrapper has exited, so the pump reads nothing in the meantime. */
function runContainer(wrapper = CONTAINER_WRAPPER) {
  const words = ["-c", wrapper, "wrapper", options.folder, "echo", "end"];
  spawnSync("setsid", ["sh", ...words]);
}

async function readLines() {
  await recoverOutput(options);
  expect(options.onError).not.toHaveBeenCalled();
  return readFileSync(options.logPath, "utf8").match(/(?<= F ).*/g);
}

it("keeps the output of a container that exits while the agent opens the log", async () => {
  const pump = new OutputPump({
    ...options,
    get logPath() {
      runContainer();
      return options.logPath;
    },
  });
  await pump.finish();
  expect(await readLines()).toEqual(["end"]);
});

it("keeps the output of a container that exits without an agent, if dd cannot avoid blocking", async () => {
  runContainer(CONTAINER_WRAPPER.replaceAll("iflag=nonblock", "iflag=unknown"));
  expect(await readLines()).toEqual(["end"]);
});

it("keeps the output of a container that exits just before the agent stops", async () => {
  const pump = new OutputPump(options);
  runContainer();
  await pump.detach();
  expect(await readLines()).toEqual(["end"]);
});

it("reports that the agent's file cannot be written, and keeps the output", async () => {
  symlinkSync("missing/agent", join(options.folder, "agent"));
  const onError = vi.fn<() => void>();
  const pump = new OutputPump({ ...options, onError });
  runContainer();
  await pump.finish();
  expect(onError.mock.calls).toMatchObject([[{ code: "ENOENT" }]]);
  expect(await readLines()).toEqual(["end"]);
});

it("keeps the output that waits for a slow client when the agent stops", async () => {
  const pump = new OutputPump(options);
  const write = vi.spyOn(pump.tap().stdout, "write").mockReturnValue(false);
  const print = (line: string) => appendFileSync(join(options.folder, "stdout"), `${line}\n`);
  print("sent");
  await vi.waitFor(() => expect(write).toHaveBeenCalled(), 10_000);
  print("buffered");
  await setImmediate().then(() => setImmediate());
  print("unread");
  await pump.detach();
  expect(await readLines()).toEqual(["sent", "buffered", "unread"]);
});

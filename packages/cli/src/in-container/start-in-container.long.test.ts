/** `--in docker` with a script in Docker's place. test/machines/in-container.test.ts has a real engine. */
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Command } from "@sagong/base/terminal";
import { type CommandResult, typeCommand } from "@sagong/base/testing";
import { readContainerRecord } from "@sagong/orchestrator/in-container";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { startCommand } from "../commands/start.ts";
import { stopCommand } from "../commands/stop.ts";

const SAGONG = join(import.meta.dirname, "../../bin/sagong.mjs");
const WAIT_MS = 10_000;
const ACCESS = {
  members: 1,
  ca: "ca",
  pair: { cert: "c", key: "k" },
  storeFiles: { "ca.crt": "" },
  relayKey: "the key",
};
const DOCKER = `#!/bin/sh
cd "$STATE"
echo "$*" >>calls
[ ! -e down ] || { echo "Cannot connect to the Docker daemon" >&2; exit 1; }
case "$1 $2" in
"volume create") echo "$4" >volume ;;
"volume ls") [ ! -e volume ] || cat volume ;;
"ps "*) [ ! -e running ] || cat volume ;;
"run "*) echo "$SAGONG_RELAY_KEY" >key; [ -e crash ] || touch running ;;
"port "*) [ -e running ] && echo "127.0.0.1:$(cat port)" ;;
"wait "*) echo $PPID >relay; while [ -e running ]; do sleep 0.05; done ;;
"exec "*) [ -e running ] && echo '${JSON.stringify(ACCESS)}' ;;
"logs "*) printf 'Store … failed\\nsagong start: the disk is full\\n' >&2 ;;
"stop "*) rm -f running ;;
esac
`;
let [dir, dataDir] = ["", ""];

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-in-"));
  dataDir = join(dir, "data");
  onTestFinished(async () => {
    await type(stopCommand);
    rmSync(dir, { recursive: true });
  });
  writeFileSync(join(dir, "port"), "1");
  writeFileSync(join(dir, "docker"), DOCKER, { mode: 0o755 });
});

const type = (command: Command, line: string = ""): Promise<CommandResult> =>
  typeCommand(
    (args, io) => command(args, { ...io, program: [process.execPath, SAGONG] }),
    ["--data-dir", dataDir, ...line.split(" ").filter(Boolean)],
    new AbortController().signal,
    { PATH: `${dir}:/usr/bin:/bin`, STATE: dir, HTTPS_PROXY: "http://user:secret@proxy" },
  );
const start = (line: string = ""): Promise<CommandResult> =>
  type(startCommand, `--in docker -d --port-offset=17 ${line}`);
const calls = (command: string): readonly string[] =>
  readFileSync(join(dir, "calls"), "utf8")
    .split("\n")
    .filter((line) => line.startsWith(`${command} `));

describe("sagong start --in docker", () => {
  it("runs one container, and points clients to its published ports", async () => {
    const started = await start("--members 1 --publish 8080:30080 --nodes 2 --single");
    expect(started).toMatchObject({ code: 0 });
    const [run = ""] = calls("run");
    expect(run).toContain(`--volume=${readContainerRecord(dataDir)?.name}:/var/lib/sagong `);
    expect(run).toContain(`--volume=${process.cwd()}:${process.cwd()} `);
    expect(run.match(/(?<=--publish=)\S+/g)).toEqual([
      "127.0.0.1:6459:61000",
      "127.0.0.1:10097:61001",
      "127.0.0.1:10460:61002",
      "127.0.0.1::61003",
      "127.0.0.1:8080:30080/tcp",
    ]);
    expect(run).toContain("--env=HTTPS_PROXY ");
    expect(run).toMatch(/ localhost\/sagong-node:\S+ 1 --members 1 --nodes 2 --single$/);
    expect(readFileSync(join(dataDir, "kubeconfig"), "utf8")).toContain("https://127.0.0.1:6459");

    expect((await start()).out).toContain("already runs in the container");
    expect((await start("--host-processes=never")).err).toContain("never has no effect");
    expect((await type(stopCommand)).err).toContain("Stopping the container");
    expect((await type(stopCommand)).out).toContain("No cluster runs");
    expect(await type(startCommand, "-d")).toMatchObject({ code: 0 });
    expect(calls("run")).toEqual([run, expect.stringMatching(/:6459:.* 1$/)]);
    expect(calls("volume create")).toHaveLength(1);
  });

  it("reaches the store with a key that no argument shows, also after the relay was killed", async () => {
    await using echo = createServer((socket) => socket.pipe(socket)).listen(0, "127.0.0.1");
    await once(echo, "listening");
    writeFileSync(join(dir, "port"), String((echo.address() as AddressInfo).port));
    const send = async (): Promise<string> =>
      (await connect(2_396, "127.0.0.1").end("hello").toArray()).join("");
    const read = (name: string): string => readFileSync(join(dir, name), "utf8").trim();
    await start();
    expect(await send()).toBe(`${read("key")}hello`);
    expect(read("calls")).not.toContain(read("key"));

    await vi.waitFor(() => expect(read("relay")).toMatch(/^\d+$/), WAIT_MS);
    process.kill(Number(read("relay")), "SIGKILL");
    await vi.waitFor(() => expect(send()).rejects.toThrow("ECONNREFUSED"), WAIT_MS);
    await start();
    expect(await send()).toBe(`${ACCESS.relayKey}hello`);
  });

  it("does not replace the data of a lost volume with an empty cluster", async () => {
    await start();
    await type(stopCommand);
    rmSync(join(dir, "volume"));
    expect((await start()).err).toMatch(/docker has no volume sagong-/);
  });

  it("shows why the cluster failed to start inside the container", async () => {
    writeFileSync(join(dir, "crash"), "");
    expect((await start()).err).toContain("failed\nsagong start: the disk is full\n");
    expect(calls("stop")).toHaveLength(1);
  });

  it("shows the error of an unresponsive engine, and leaves no folder", async () => {
    writeFileSync(join(dir, "down"), "");
    expect((await start()).err).toContain("docker ps failed: Cannot connect to the Docker daemon");
    expect(existsSync(dataDir)).toBe(false);
  });

  it("rejects unsupported flags and folders", async () => {
    expect((await type(startCommand, "--publish 80:80")).err).toContain("expected --in docker");
    expect((await start("--publish 80")).err).toContain("Expected a form such as 8080:30080");
    expect((await start("--network host")).err).toContain("pods have networks of their own");
    mkdirSync(join(dataDir, "store-1"), { recursive: true });
    expect((await start()).err).toContain("is not empty, and has no cluster in a container");
  });
});

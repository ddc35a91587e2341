import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { heapFlags, VirtualClock } from "@sagong/base";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Supervisor } from "./supervisor.ts";

/**
 * Prints its name when its signal handlers are ready, and waits. `dies` ends at once; `stubborn`
 * ignores SIGTERM.
 */
const PROGRAM = `
  const [name, , ...beside] = process.argv.slice(1);
  if (name === "stubborn") process.on("SIGTERM", () => console.error("no"));
  console.error("I am " + name);
  if (name === "scheduler") console.error(process.execArgv.join(" ").split(" -e")[0]);
  if (name === "allocating") console.error(process.env.MALLOC_ARENA_MAX);
  if (name === "titled") console.error(process.title);
  if (name === "both") {
    for (const fd of [4, 3]) require("fs").writeSync(fd, fd + ": " + beside.join(" ") + "\\n");
  }
  if (name === "dies") process.exit(3);
  if (name === "older" && beside.length > 0) process.exit(2);
  process.stdin.on("close", () => process.exit(0)).resume();
  setInterval(() => {}, 1000);
`;

describe("Supervisor", () => {
  let folder: string;
  let clock: VirtualClock;
  let reports: string[];
  let supervisor: Supervisor;

  beforeEach(() => {
    folder = mkdtempSync(`${tmpdir()}/sagong-supervisor-`);
    clock = new VirtualClock();
    reports = [];
    supervisor = new Supervisor({
      clock,
      program: [process.execPath, "-e", PROGRAM],
      report: (message) => reports.push(message),
    });
  });

  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  function start(name: string): void {
    supervisor.start({ name, args: [name], logFile: `${folder}/log/${name}.log` });
  }

  function componentNamed(name: string) {
    return { name, args: [name], logFile: `${folder}/${name}.log` };
  }

  function isAlive(pid: number): boolean {
    try {
      return process.kill(pid, 0);
    } catch {
      return false; // The process does not exist, which is the answer.
    }
  }

  it("start() runs the component, and logs its output", async () => {
    start("a");
    await vi.waitFor(() => expect(supervisor.lastOutput("a")).toBe("I am a\n"));
    await supervisor.stop([["a"]]);
    expect(readFileSync(`${folder}/log/a.log`, "utf8")).toBe("I am a\n");
  });

  it("runs a component with the Node.js flags of its heap policy, and its own", async () => {
    const [name, flag] = ["scheduler", "--use-openssl-ca"];
    const flags = [...heapFlags([name], process.versions.node).commandLine, flag].join(" ");
    supervisor.start({ name, args: [name], nodeFlags: [flag], logFile: `${folder}/log/a.log` });
    await vi.waitFor(() => expect(supervisor.lastOutput(name)).toBe(`I am ${name}\n${flags}\n`));
    await supervisor.stop([[name]]);
  });

  it.each([
    ["two arenas, to retain less freed memory", undefined, "2"],
    ["as many arenas as the environment says", "7", "7"],
  ])("configures the C library's allocator with %s", async (_, set, expected) => {
    vi.stubEnv("MALLOC_ARENA_MAX", set);
    start("allocating");
    vi.unstubAllEnvs();
    await vi.waitFor(() =>
      expect(supervisor.lastOutput("allocating")).toBe(`I am allocating\n${expected}\n`),
    );
    await supervisor.stop([["allocating"]]);
  });

  it("runs several components in one process, with a log for each", async () => {
    supervisor.start({
      ...componentNamed("both"),
      beside: [componentNamed("second"), componentNamed("third")],
    });
    await vi.waitFor(() => expect(supervisor.lastOutput("both")).toContain("3: second + third"));
    const pids = supervisor.pids();
    expect([...pids.keys()]).toEqual(["both", "second", "third"]);
    expect(new Set(pids.values()).size).toBe(1);
    await supervisor.stop([["second"], ["both"], ["third"]]);
    const logs = ["both", "second", "third"].map((name) =>
      readFileSync(`${folder}/${name}.log`, "utf8"),
    );
    expect(logs).toEqual(["I am both\n", "3: second + third\n", "4: second + third\n"]);
  });

  it("names all components of a process that dies", async () => {
    supervisor.start({ ...componentNamed("dies"), beside: [componentNamed("second")] });
    await vi.waitFor(() => expect(reports[0]).toContain("dies + second ended (exit code 3)"));
    await supervisor.stop([["dies"]]);
  });

  it("runs a component with its command prefix", async () => {
    const program = [process.execPath, "-e", PROGRAM] as const;
    const entrance = (part: string): readonly string[] => ["env", `NODE_OPTIONS=--title=${part}`];
    supervisor = new Supervisor({ clock, program, entrance, report: () => {} });
    start("titled");
    await vi.waitFor(() => expect(supervisor.lastOutput("titled")).toBe("I am titled\ntitled\n"));
    await supervisor.stop([["titled"]]);
  });

  it("reads a component's arguments again at each start", async () => {
    const program = [process.execPath, "-e", PROGRAM] as const;
    let name = "old";
    supervisor = new Supervisor({ clock, program, argsOf: () => [name], report: () => {} });
    start("a");
    await vi.waitFor(() => expect(supervisor.lastOutput("a")).toBe("I am old\n"));
    name = "new";
    await supervisor.restart("a", "stopped");
    await vi.waitFor(() => expect(supervisor.lastOutput("a")).toBe("I am old\nI am new\n"));
    await supervisor.stop([["a"]]);
  });

  it("reports a crashed component with its last log lines, and restarts it with backoff", async () => {
    start("dies");
    for (const delayMs of [500, 1000, 2000]) {
      reports.length = 0;
      await vi.waitFor(() => expect(reports).toHaveLength(1), { timeout: 20_000 });
      expect(reports[0]).toBe(
        `dies ended (exit code 3); restarting it in ${delayMs / 1000} s\n  last output: I am dies`,
      );
      clock.advance(delayMs - 1);
      expect(reports).toHaveLength(1);
      clock.advance(1);
      expect(reports[1]).toBe("dies restarted");
    }
    await supervisor.stop([["dies"]]);
  });

  it("restart() runs its callback and then starts the component again, even if the callback fails", async () => {
    start("a");
    await vi.waitFor(() => expect(supervisor.lastOutput("a")).toBe("I am a\n"));
    const first = supervisor.pids().get("a") ?? 0;
    const restarted = supervisor.restart("a", "stopped", async () => {
      expect([isAlive(first), supervisor.pids().has("a")]).toEqual([false, false]);
      throw new Error("the store does not start");
    });
    await expect(restarted).rejects.toThrow("the store does not start");
    await vi.waitFor(() => expect(supervisor.lastOutput("a")).toBe("I am a\nI am a\n"));
    await supervisor.stop([["a"]]);
    expect(reports).toEqual([]);
  });

  it("restarts a killed component as a new process", async () => {
    start("a");
    await vi.waitFor(() => expect(supervisor.lastOutput("a")).toBe("I am a\n"));
    const first = supervisor.pids().get("a") ?? 0;
    process.kill(first, "SIGKILL");
    await vi.waitFor(() => expect(reports.join()).toContain("a ended (SIGKILL)"));
    clock.advance(500);
    const second = supervisor.pids().get("a") ?? 0;
    expect(second).not.toBe(first);
    expect(isAlive(second)).toBe(true);
    await supervisor.stop([["a"]]);
    expect(isAlive(second)).toBe(false);
  });

  it("stop() stops the groups in order", async () => {
    start("first");
    start("second");
    await vi.waitFor(() => expect(supervisor.lastOutput("second")).toBe("I am second\n"));
    const pids = supervisor.pids();
    await supervisor.stop([["first"], ["second"]]);
    for (const pid of pids.values()) expect(isAlive(pid)).toBe(false);
    expect(reports).toEqual([]);
  });

  it("stop() kills a component that does not stop within 15 s", async () => {
    start("stubborn");
    await vi.waitFor(() => expect(supervisor.lastOutput("stubborn")).toBe("I am stubborn\n"));
    const stopped = supervisor.stop([["stubborn"]]);
    await vi.waitFor(() => expect(supervisor.lastOutput("stubborn")).toContain("no"));
    clock.advance(15_000);
    await stopped;
    expect(reports).toEqual(["stubborn does not stop: killing it"]);
  });
});

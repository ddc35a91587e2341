import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { formatSchedule, readSchedule } from "../faults/read-schedule.ts";
import { readSimulateFlags } from "./command-line.ts";
import { type ProgramIo, runSimulate } from "./run-simulate.ts";
import { VirtualClock } from "@sagong/base";

describe("readSimulateFlags()", () => {
  it("has a default for every flag", () => {
    expect(readSimulateFlags([])).toMatchObject({
      action: "run",
      seed: 1,
      seeds: 1,
      safetyMs: 240_000,
    });
  });

  it("reads the given flags", () => {
    const flags = readSimulateFlags(
      "--seed 7 --minutes 2 --members 5 --faults network,power-loss --seconds 30 --no-color".split(
        " ",
      ),
    );
    expect(flags).toMatchObject({ seed: 7, minutes: 2, members: 5, safetyMs: 30_000 });
    expect(flags.faults).toEqual(["network", "power-loss"]);
    expect(flags.isColored).toBe(false);
  });

  for (const wrong of [
    "--seed x",
    "--seed 1.5",
    "--seeds 0",
    "--members 4",
    "--seconds 1",
    "--seeds 2 --minutes 3",
    "--schedule a.json --seeds 2",
    "--schedule a.json --faults network",
    "--what",
    "alone",
  ]) {
    it(`refuses ${wrong}`, () => {
      expect(() => readSimulateFlags(wrong.split(" "))).toThrow(/--|positional/);
    });
  }
});

describe("runSimulate()", () => {
  const run = async (
    argv: string,
    signal?: AbortSignal,
  ): Promise<{ code: number; out: string; err: string }> => {
    const said = { out: "", err: "" };
    const io: ProgramIo = {
      out: (text) => void (said.out += text),
      err: (text) => void (said.err += text),
      columns: undefined,
      clock: new VirtualClock(),
      ...(signal && { signal }),
    };
    return { code: await runSimulate(argv.split(" "), io), ...said };
  };

  it("starts no seed and prints a report if it has been stopped", async () => {
    const { code, out } = await run("--seeds 1000", AbortSignal.abort());
    expect(code).toBe(130);
    expect(out).toMatch(/^seeds +0$/m);
  });

  it("exits with 2 and one sentence on a usage error", async () => {
    const { code, out, err } = await run("--faults no-such-fault");
    expect(code).toBe(2);
    expect(out).toBe("");
    expect(err).toMatch(/^simulate: .*no-such-fault.*--help\)\n$/);
  });

  it("runs the faults from a file, and prints a failing run's faults in the same format", async () => {
    const folder = mkdtempSync(join(tmpdir(), "sagong-schedule-"));
    const file = join(folder, "faults.json");
    try {
      // Nothing is guaranteed with these two faults, so the run is refused and fails.
      const schedule = [0, 1].map((member) => {
        return { fault: "bit-flip-log", atMs: 3_000, durationMs: 500, parameters: { member } };
      });
      writeFileSync(file, formatSchedule(schedule));
      const { code, out } = await run(
        `--seed 3 --members 3 --seconds 5 --no-shrink --schedule ${file}`,
      );
      expect(code).toBe(1);
      expect(out).toContain("it damages 2 of 3 members");
      expect(out).toContain(`again: npm run simulate -- --seed 3 --members 3 --schedule ${file}`);
      const printed = /^\[\n(?: .*\n)+\]$/m.exec(out)?.[0];
      expect(readSchedule(printed ?? "")).toEqual(schedule);

      writeFileSync(file, '[{"fault":"earthquake"}]');
      const refused = await run(`--schedule ${file}`);
      expect([refused.code, refused.out]).toEqual([2, ""]);
      expect(refused.err).toMatch(/^simulate: Cannot read fault 1 of a schedule.*--help\)\n$/);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("has examples in its help, and lists faults", async () => {
    const { out } = await run("--help");
    expect(out).toContain("npm run simulate -- --seed 42");
    expect(readSchedule(/^\[\n(?: .*\n)+\]$/m.exec(out)?.[0] ?? "")).toHaveLength(2);
    expect((await run("--list-faults")).out).toContain("`power-loss`");
  });
});

/** One run of `sagong chaos` beside a user's program. chaos-verdicts.test.ts has the slower runs. */
import { join } from "node:path";
import { signalProcess } from "@sagong/base/real";
import { expect, it } from "vitest";
import { sagongChaos, TIMELINE } from "./support/sagong-chaos.ts";

const USER = join(import.meta.dirname, "support/chaos-user.ts");

it(
  "sagong chaos -- COMMAND gives no false alarm, passes on the exit code, and leaves only the timeline",
  { timeout: 300_000 },
  async () => {
    const { code, stderr, files, report } = await sagongChaos([
      "--output=json",
      "--",
      process.execPath,
      USER,
    ]);
    const { verdict, checks, doubts, faults, command } = report();
    expect(Object.values(checks).flatMap(({ violations }) => violations)).toEqual([]);
    expect({ code, verdict, doubts }).toEqual({ code: 7, verdict: "command-failed", doubts: [] });
    expect(faults[0]?.outageMs).toBeGreaterThan(0);
    expect(command?.writes).toBeGreaterThan(0);
    expect(stderr).toMatch(/^child \d+, endpoints (?:http:\/\/127\.0\.0\.1:\d+,?){3}$/m);
    expect(stderr).toContain("no final newline\n");
    expect(files).toEqual([TIMELINE]);
    const child = Number(/^child (\d+)/m.exec(stderr)?.[1]);
    await expect.poll(() => signalProcess(child, 0)).toBe(false);
  },
);

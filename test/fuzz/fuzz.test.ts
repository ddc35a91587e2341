/** A short run of each target of `npm run fuzz`, with fixed seeds. */
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { expect, it } from "vitest";
import { SHORT_CASES } from "./all-targets.ts";
import { findingText } from "./report.ts";
import { runTarget, targetModule } from "./run-target.ts";

it.each(Object.entries(SHORT_CASES))("fuzzing %s finds no bug in %i cases", async (name, cases) => {
  const result = await runTarget(targetModule(name), { seed: 1, cases, isLong: false });
  expect(result.findings.map((finding) => findingText(name, finding))).toEqual([]);
  expect(result.cases).toBe(cases);
  // The inputs must reach both the parser's results and its errors.
  expect(result.accepted / cases).toBeGreaterThan(0.1);
  expect(result.accepted / cases).toBeLessThan(0.9);
});

it("runs every file in targets/", () => {
  const files = readdirSync(new URL("targets", import.meta.url));
  expect(files.toSorted()).toEqual(
    Object.keys(SHORT_CASES)
      .map((name) => `${name}.ts`)
      .toSorted(),
  );
});

it("shrinks a failing input, reports a hang with its input, and continues", async () => {
  const options = { seed: 7, cases: 4, isLong: false, hangMs: 300 };
  const { cases, findings } = await runTarget(targetModule("../faulty-target"), options);
  expect(
    findings.map(({ kind, seed, input }) => [kind, seed, Buffer.from(input).toString()]),
  ).toEqual([
    ["throws TypeError in test/fuzz/faulty-target.ts", 8, "!"],
    ["hangs", 9, "loop"],
  ]);
  expect(cases).toBe(4);
});

it("survives a garbage collection right after nghttp2 has refused unfinished trailers", () => {
  // A message arrives before the next turn's immediates, as V8's own collections do.
  const script = `
    import { once } from "node:events";
    import { FLAG, FRAME, frame, readWithNghttp2 } from "${new URL("nghttp2.ts", import.meta.url).href}";
    const bytes = Buffer.concat([
      Buffer.from("PRI * HTTP/2.0\\r\\n\\r\\nSM\\r\\n\\r\\n"),
      frame([FRAME.settings, 0, 0], Buffer.alloc(0)),
      frame([FRAME.headers, FLAG.endHeaders, 1], Buffer.from("838684010161", "hex")),
      frame([FRAME.headers, FLAG.endStream, 1], Buffer.from("0001740176", "hex")),
      frame([FRAME.data, 0, 1], Buffer.alloc(1)),
    ]);
    const { port1, port2 } = new MessageChannel();
    for (let round = 0; round < 10; round++) {
      process.stdout.write(String((await readWithNghttp2(bytes)).requests.size));
      port2.postMessage(0);
      await once(port1, "message");
      gc({ type: "minor" });
    }`;
  const words = ["--expose-gc", "--input-type=module", "--eval", script];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { encoding: "utf8" });
  expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: "1".repeat(10), stderr: "" });
});

/** Each verdict of `sagong chaos`. The wrong members run the source with one of the simulator's mutants. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { shellQuoted } from "@sagong/base";
import { PLAIN } from "@sagong/base/terminal";
import { afterAll, describe, expect, it } from "vitest";
import { reportText } from "../../packages/cli/src/chaos/report.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { sagongChaos, TIMELINE } from "./support/sagong-chaos.ts";

const programs = mkdtempSync(join(tmpdir(), "sagong-mutants-"));
afterAll(() => rmSync(programs, { recursive: true, force: true }));

/** A recorded operation: `[12, 15] kv3 at m2: put …`. */
const OPERATION = /\[\d+, \d+\] \S+ at m\d: /;

describe("sagong chaos", { timeout: 300_000 }, () => {
  it("passes after a kill, a pause and an isolation of the leader", async () => {
    const { code, stdout, stderr, files } = await sagongChaos([]);
    expect(stdout).toContain("Passed: ");
    expect(code).toBe(0);
    for (const verb of ["kill", "pause", "cut off"]) expect(stderr).toContain(`${verb} the leader`);
    expect(files).toEqual([TIMELINE]);
  });

  it.each([
    ["a stale read", "serializable-for-linearizable", "linearizability"],
    ["a lost write", "ack-before-quorum", "writes"],
    ["a skipped event", "watch-begins-late", "watches"],
  ] as const)("shows the operations that prove %s", async (_, mutant, check) => {
    const program = `--program=${mutantProgram(mutant)}`;
    const { code, folder, report } = await sagongChaos([program, "--output=json"]);
    expect([code, report().verdict]).toEqual([3, "violated"]);
    const texts = report().checks[check].violations.map(({ text }) => text);
    const proof = texts.find((text) => OPERATION.test(text));
    expect(proof).toBeDefined();
    const page = readFileSync(join(folder, TIMELINE), "utf8");
    const shown = JSON.parse(/id="run">(.*?)<\/script>/.exec(page)?.[1] ?? "");
    expect(shown.violations).toContainEqual(expect.objectContaining({ text: proof }));
    expect(reportText(report(), TIMELINE, PLAIN)).toContain(proof);
  });

  it("stops a paused member and the command after Ctrl-C", async () => {
    const { code, stdout, files } = await sagongChaos(["sleep", "600"], "pause the leader");
    expect(code).toBe(130);
    expect(stdout).toContain("The command was stopped");
    expect(files).toEqual([TIMELINE]);
  });

  it("does not pass if the command ends before the first fault", async () => {
    const { code, stdout } = await sagongChaos(["true"]);
    expect(stdout).toContain("no fault has struck");
    expect(code).toBe(1);
  });

  it("lets a command that outlasts the faults end on a healthy store", async () => {
    const kv = `${shellQuoted(process.execPath)} ${shellQuoted(SAGONG)} kv`;
    // The clients write this key after the last fault.
    const put = `until ${kv} get sagong-chaos/last | grep -q .; do sleep 1; done; ${kv} put a b`;
    const { code, stdout } = await sagongChaos(["--duration=1s", "--", "sh", "-c", put]);
    expect(stdout).toMatch(/^OK$/m);
    expect(code).toBe(0);
  });

  it.each([
    [["--", "no-such-program"], 1, 'Cannot run "no-such-program": there is no such program'],
    [["--", "A=1", "true"], 1, "sh -c 'LINE'"],
    [["--", import.meta.filename], 1, "it is not executable"],
    [["--duration=5"], 2, "Expected a duration from 1s to 30m"],
    [["--program=false"], 1, "it ended (exit code 1)"],
    [["--html=missing/run.html"], 1, "Cannot write the timeline to"],
    [["--duration=31m"], 2, "Expected a duration from 1s to 30m"],
  ])("refuses %j, and leaves nothing", async (args, expected, message) => {
    const { code, stderr, files } = await sagongChaos(args);
    expect(stderr).toContain(message);
    expect({ code, files }).toEqual({ code: expected, files: [] });
  });
});

function mutantProgram(mutant: string): string {
  const packages = join(repositoryRoot(), "packages");
  const url = (path: string): string => JSON.stringify(pathToFileURL(join(packages, path)));
  const program = join(programs, `${mutant}.mjs`);
  const lines = [
    `#!${process.execPath}`,
    `(await import(${url("robustness/src/mutants/mutant-loader.ts")})).useMutant("${mutant}");`,
    'process.argv.splice(2, 0, "store");',
    `await import(${url("cli/src/main.ts")});`,
  ];
  writeFileSync(program, lines.join("\n"), { mode: 0o755 });
  return program;
}

/**
 * Runs the README's ten lines in one shell. The shell waits for the watch and for a leader: it
 * repeats a step until its condition holds. Only the port offset is added to the commands.
 */
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, it, onTestFinished } from "vitest";
import { repositoryRoot } from "../support/repository-root.js";
import { SAGONG } from "../support/sagong-program.js";
import { run } from "../support/tools.js";

const LIMIT_MS = 280_000;
const PORT_OFFSET = 3_700;

it("the README's ten lines write, watch and roll out after the leader is killed", async () => {
  const root = repositoryRoot();
  const readme = readFileSync(`${root}/README.md`, "utf8");
  const [, block = ""] = /## Kill the leader\n[^]*?```sh\n([^]*?)\n```/.exec(readme) ?? [];
  const lines = block.split("\n").map((line) => line.replace(/ +# .*/, ""));
  expect(lines).toHaveLength(10);

  const cwd = realpathSync(mkdtempSync(`${tmpdir()}/sagong-readme-`));
  cpSync(`${root}/examples/hello`, `${cwd}/examples/hello`, { recursive: true });
  symlinkSync(SAGONG, `${cwd}/sagong`);
  const env = { PATH: `${cwd}:${process.env["PATH"]}` };
  const options = { cwd, env, timeoutMs: LIMIT_MS };
  onTestFinished(async () => {
    await run("sagong", ["stop"], options);
    rmSync(cwd, { recursive: true, force: true });
  });

  const { code, stdout, stderr } = await run("bash", ["-ex"], {
    ...options,
    input: scriptOf(lines),
  });

  const read = (name: string): string => readFileSync(`${cwd}/${name}`, "utf8");
  if (code !== 0) throw new Error(`The lines failed with code ${code}:\n${stdout}${stderr}`);
  expect(read("events")).toMatch(/^PUT\ngreeting\nhello\n[^]*PUT\ngreeting\nagain\n/);
  expect(stdout).toContain('deployment "hello" successfully rolled out');
  expect(termOf(read("after"))).toBeGreaterThan(termOf(read("before")));
});

function scriptOf(lines: readonly string[]): string {
  const [start, useCluster, put, watch, findLeader, kill, putAgain, apply, rollout, stop] = lines;
  const until = (condition: string = ""): string => `until ${condition}; do sleep 0.2; done`;
  return [
    "trap 'kill $(jobs -p) 2> /dev/null || true' EXIT",
    `${start} --port-offset ${PORT_OFFSET}`,
    useCluster,
    put,
    `{ ${watch} } > events`,
    until("sagong kv put greeting probe && grep -q probe events"),
    until("sagong kv get greeting -w json > before"),
    until(`${findLeader} && ${kill}`),
    until(putAgain),
    until("grep -q again events"),
    apply,
    rollout,
    until("sagong kv get greeting -w json > after"),
    stop,
  ].join("\n");
}

function termOf(response: string): number {
  return Number(/"raft_term":(\d+)/.exec(response)?.[1]);
}

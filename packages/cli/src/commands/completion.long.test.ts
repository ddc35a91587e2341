import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { type CommandResult, typeCommand } from "../testing/type-command.js";
import { completionCommand } from "./completion.js";

const run = (...args: string[]): Promise<CommandResult> =>
  typeCommand(completionCommand(["start", "kv", "get", "store", "completion"]), args);

describe("sagong completion", () => {
  it.each([
    ["sagong ''", "completion get kv start store"],
    ["sagong st", "start store"],
    ["sagong kv lease ''", "grant keep-alive list revoke timetolive"],
    ["sagong kv --hex lease --k", "--keepalive-time --keepalive-timeout --key"],
    ["sagong kv lease timetolive --keys", "--keys"],
    ["sagong kv get --pre", "--prefix"],
    ["sagong store --initial-cluster-", "--initial-cluster-state --initial-cluster-token"],
    ["sagong dev r", "restart run"],
    ["sagong dev logs r", ""],
    ["sagong get kv", ""],
  ])("bash completes %s", async (line, candidates) => {
    const { out: script } = await run("bash");
    const words = `COMP_WORDS=(${line}); COMP_CWORD=$(( \${#COMP_WORDS[@]} - 1 ))`;
    const shown = "printf '%s\\n' \"${COMPREPLY[@]}\" | sort | xargs";
    const found = execFileSync("bash", ["-c", `${script}\n${words}; _sagong; ${shown}`]);
    expect(found.toString().trim()).toBe(candidates);
  });

  it("zsh and fish complete the same words", async () => {
    expect((await run("zsh")).out).toMatch(/\("sagong kv lease"\) commands=\(grant revoke /);
    expect((await run("fish")).out).toContain(
      `complete -c sagong -n '__sagong_at "sagong kv get"' -l prefix\n`,
    );
  });

  it("refuses other shells, and shows its help", async () => {
    expect(await run("tcsh")).toEqual({
      code: 2,
      out: "",
      err: 'sagong completion: unknown shell "tcsh", expected bash, zsh, fish\n',
    });
    expect(await run("--help")).toMatchObject({
      code: 0,
      out: expect.stringContaining("source <("),
    });
  });
});

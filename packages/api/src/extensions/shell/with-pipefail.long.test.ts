/** Compares the output and success of scripts in real shells with those of `bash -o pipefail`. */
import { spawnSync } from "node:child_process";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { withPipefail } from "./with-pipefail.ts";

const SHELLS = ["dash", "bash", "busybox sh"];
const canRun = SHELLS.every((shell) => run([...shell.split(" "), "-c", ":"]).isOk);
if (!canRun && process.env["CI"] === "true") throw new Error("needs dash, bash and busybox");
const title = `withPipefail() in %s${canRun ? "" : " (skipped: needs dash, bash and busybox)"}`;

const SCRIPTS = [
  "cat /missing | gzip >/dev/null",
  "cat | gzip | gzip -d",
  "gzip -d | cat",
  "true | no-such-program | cat",
  "sh -c 'kill -9 $$' | cat",
  "exec false|cat",
  "false | cat || echo other",
  "false | cat && echo never",
  "exit 3 | cat; echo $?",
  "false; echo $? | cat",
  "set -eu; echo a | cat; { false; echo never; } | cat; echo never",
  "{ yes || true; } | head -n 1",
  `echo 'a | b' "it's | \\" $(echo ")" | cat)" c\\|d a#b $# | cat # it's | false`,
  'echo ${none:-a|b} "${none:-"c|d"}" $(( (1|2) << 1 )) | cat',
  'x="`echo \\"a  b\\" \\`echo c | cat\\` | cat`"; echo "$x"; x=`false | cat`',
  "echo a >| /dev/null | cat; { echo b >&2; } 2>&1 | cat",
  "exec 9>&1 8>&1; echo a >&9 | cat; echo b >&8 | cat",
  "cat <<E | tr a b\na | it's\nE\nfalse | cat",
  "cat <<-'E' |\n\t$a | (\n\tE\ncat",
  "echo a \\\n | # comment\n cat",
  "echo if done } esac | cat",
  "if(false)|(cat)then echo a; else echo b; fi",
  "code=1 IFS=0; true | cat && echo $code $0 $#",
  "cat | while read line; do echo $line | cat; done",
  "false | cat & wait $!",
  "trap 'echo end' EXIT; echo a | cat",
  "echo a | (",
];

const FORMS: readonly ((a: string, b: string) => string)[] = [
  (a, b) => `${a} | { cat; ${b}; }`,
  (a, b) => `${a} && ${b}`,
  (a, b) => `${a}||${b}`,
  (a, b) => `( ${a}\n${b} ) 2>&1`,
  (a, b) => `if ! ${a}; then ${b}; fi`,
  (a, b) => `for i in 1 done; do ${a}; ${b}; done`,
  (a, b) => `case b in (c) ${a};; a|b) ${b};; esac`,
  (a, b) => `{ x="$( ${a} )" && echo "$x" && ${b}; }`,
  (a, b) => `( f() { ${a}; }; f && ${b} )`,
];

describe.skipIf(!canRun).each(SHELLS)(title, { timeout: 120_000 }, (shell) => {
  const runChecked = (script: string): ReturnType<typeof run> =>
    run([...shell.split(" "), ...withPipefail(["sh", "-c", script, "name"]).slice(1)]);

  it.each(SCRIPTS)("runs %j as bash does", (script) => {
    expect(runChecked(script)).toEqual(runReference(script));
  });

  it("runs generated scripts as bash does", async () => {
    await fc.assert(
      fc.property(scriptsOf(3), (script) => {
        expect(runChecked(script)).toEqual(runReference(script));
      }),
    );
  });
});

function scriptsOf(depth: number): fc.Arbitrary<string> {
  if (depth === 0) return fc.constantFrom("true", "false", "false | cat", "echo 'a|b' | cat");
  const part = scriptsOf(depth - 1);
  return fc.tuple(fc.constantFrom(...FORMS), part, part).map(([form, a, b]) => form(a, b));
}

function runReference(script: string): ReturnType<typeof run> {
  return run(["bash", "--norc", "-o", "pipefail", "-c", script, "name"]);
}

function run([program = "", ...args]: readonly string[]): { isOk: boolean; stdout: string } {
  const { status, stdout } = spawnSync(program, args, { input: "rows\n", encoding: "latin1" });
  return { isOk: status === 0, stdout };
}

/**
 * Scenario files with the input of a user and the expected output.
 *
 *     ## A comment.
 *     $ kubectl create namespace shop
 *     namespace/shop created
 *     $ kubectl get namespace none
 *     Error from server (NotFound): namespaces "none" not found
 *     [exit 1]
 *
 * `> ` continues a command on the next line. In expected output, `…` matches any text within a
 * line, and a line with only `…` matches any number of lines. Columns may be wider. `$~ ` repeats
 * the command until the output matches.
 */

export interface ScenarioStep {
  readonly command: string;
  readonly expected: string;
  readonly exitCode: number;
  readonly isRepeated: boolean;
  /** Line in the file, starting at 1. */
  readonly line: number;
}

export function parseScenario(text: string): readonly ScenarioStep[] {
  const steps: { command: string; expected: string[]; isRepeated: boolean; line: number }[] = [];
  for (const [at, line] of text.split("\n").entries()) {
    const step = steps.at(-1);
    const command = /^\$(~?) (.*)$/.exec(line);
    if (command) {
      const [, mark, words = ""] = command;
      steps.push({ command: words, expected: [], isRepeated: mark === "~", line: at + 1 });
    } else if (line.startsWith("> ") && step?.expected.length === 0) {
      step.command += `\n${line.slice(2)}`;
    } else if (!line.startsWith("## ")) step?.expected.push(line);
  }
  return steps.map(({ expected, ...step }) => {
    const shown = expected.join("\n").trimEnd();
    const [ending, code] = /(?:^|\n)\[exit (\d+)\]$/.exec(shown) ?? [""];
    const text = shown.slice(0, shown.length - ending.length);
    return { ...step, expected: text, exitCode: Number(code ?? 0) };
  });
}

export function isAsExpected(shown: string, expected: string): boolean {
  const pattern = expected
    .split("\n")
    .map((line) =>
      line === "…" ? "(?:.*\n)*" : `${line.split("…").map(escapeRegExp).join(".*")}\n`,
    )
    .join("");
  return new RegExp(`^${pattern}$`).test(shown === "" ? "\n" : `${shown.trimEnd()}\n`);
}

function escapeRegExp(text: string): string {
  return text.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`).replaceAll(/ {2,}/g, " {2,}");
}

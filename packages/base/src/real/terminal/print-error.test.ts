import { expect, it } from "vitest";
import { printBug, printError, printHint } from "./print-error.ts";

function capture(isErrTerminal: boolean, env = {}) {
  const texts: string[] = [];
  return { texts, isErrTerminal, env, err: (text: string) => void texts.push(text) };
}

it.each([
  ["error: no objects passed to apply", "error: no objects passed to apply\n"],
  ["Error: context deadline exceeded", "error: context deadline exceeded\n"],
  ["sagong image pull: one\ntwo", "error: one\n  two\n"],
  [
    'sagong: unknown command "gte" (did you mean get?)',
    'error: unknown command "gte"\n  hint: did you mean `get`?\n',
  ],
  [
    "sagong get: unknown option '--wach'\n(Did you mean --watch?)\n(see sagong get --help)",
    "error: unknown option '--wach'\n  hint: did you mean `--watch`?\n  hint: see `sagong get --help`\n",
  ],
  [
    'Error from server (NotFound): pods "web" not found',
    'error: pods "web" not found\n  hint: to list them, run `sagong get pods -n shop`\n',
  ],
  [
    "error: timed out waiting for the condition on pods/web",
    "error: timed out waiting for the condition on pods/web\n  hint: run `sagong why pods/web -n shop`\n",
  ],
  [
    "error: the cluster is not running. Start it with: sagong start",
    "error: the cluster is not running\n  hint: start it with `sagong start`\n",
  ],
  [
    "Error from server (BadRequest): denied (see sagong delete ns --all)",
    "error: denied (see sagong delete ns --all)\n",
  ],
])("printError() prints %j in one form in a terminal, and unchanged in a pipe", (message, form) => {
  const [terminal, pipe] = [capture(true), capture(false)];
  for (const io of [terminal, pipe]) printError(io, message, " -n shop");
  expect([...terminal.texts, ...pipe.texts]).toEqual([form, `${message}\n`]);
});

it("printBug() prints the stack, and asks for a report in a terminal", () => {
  const [terminal, pipe, error] = [capture(true), capture(false), new TypeError("no function")];
  for (const io of [terminal, pipe]) printBug(io, error);
  expect(terminal.texts[0]).toMatch(
    /^error: no function\n {2}TypeError[^]*\n {2}hint: this is a bug/,
  );
  expect(pipe.texts).toEqual([`${error.stack}\n`]);
});

it("printHint() prints only if both streams are terminals, and names the path if npx runs the command", () => {
  const io = capture(true, { npm_command: "exec", PATH: "node_modules/.bin" });
  for (const isTerminal of [false, true]) printHint({ ...io, isTerminal }, "run `sagong why`");
  expect(io.texts).toEqual(["\nhint: run `node_modules/.bin/sagong why`\n"]);
});

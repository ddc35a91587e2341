import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { withRestoredVariables, toShellVariables } from "./shell-variables.ts";

it("variables with any name pass through two shells, and no helper variable leaks", () => {
  const variables = {
    PATH: "/usr/bin:/bin",
    "discovery.type": "single node\n$HOME",
    "-x-y": "'1'",
    dir: "/data",
  };
  const command = withRestoredVariables(variables, ["env", "-0"]);
  const shells = ["-c", 'dir=/other; exec /bin/sh -c \'exec "$@"\' sh "$@"', "sh", ...command];
  const output = execFileSync("/bin/sh", shells, {
    env: toShellVariables(variables),
    encoding: "utf8",
  });
  const seen = output.split("\0").filter((text) => /^(PATH|disc|-x|dir|SAGONG)/.test(text));
  const wanted = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  expect(seen.toSorted()).toEqual(wanted.toSorted());
});

it("a command is unchanged if shells can pass all its variables", () => {
  const variables = { PATH: "/bin", _a1: "" };
  expect(toShellVariables(variables)).toBe(variables);
  expect(withRestoredVariables(variables, ["true"])).toEqual(["true"]);
});

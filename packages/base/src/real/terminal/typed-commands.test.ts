import { resolve } from "node:path";
import { expect, it } from "vitest";
import { rewriteCommandHints } from "./typed-commands.ts";

const PATH = `/missing/node_modules/.bin:${resolve("node_modules/.bin")}`;
const TEXT = "sagong why pod/sagong -n sagong; node_modules/.bin/sagong get pods";

it.each([{ npm_command: "exec" }, { npm_lifecycle_event: "start" }])(
  "rewriteCommandHints() names the project's program under %o",
  (env) => {
    expect(rewriteCommandHints(TEXT, { ...env, PATH })).toBe(`node_modules/.bin/${TEXT}`);
  },
);

it.each([{ PATH }, { npm_command: "exec", PATH: "/missing/node_modules/.bin:/usr/local/bin" }])(
  "rewriteCommandHints() changes nothing when the shell finds the program (%#)",
  (env) => {
    expect(rewriteCommandHints(TEXT, env)).toBe(TEXT);
  },
);

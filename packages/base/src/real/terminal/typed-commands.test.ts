import { expect, it } from "vitest";
import { rewriteCommandHints } from "./typed-commands.js";

it("rewriteCommandHints() uses npx if npx has started the program", () => {
  const text =
    "To stop it:  sagong stop; a pod: sagong why pod/sagong -n sagong; npx sagong get pods";
  expect(rewriteCommandHints(text, { npm_command: "test" })).toBe(text);
  expect(rewriteCommandHints(text, { npm_command: "exec" })).toBe(
    "To stop it:  npx sagong stop; a pod: npx sagong why pod/sagong -n sagong; npx sagong get pods",
  );
});

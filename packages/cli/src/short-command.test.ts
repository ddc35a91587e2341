import { expect, it } from "vitest";
import { findShortCommand } from "./short-command.ts";

it.each([
  ["kv get a", "kv get"],
  ["kv --endpoints=a:1 -w json --user get put a b", "kv put"],
  ["kv endpoint health", "kv endpoint"],
  ["kv --debug backup get", undefined],
  ["kv snapshot save get", "kv snapshot"],
  ["kv snapshot restore save", undefined],
  ["kv get --help", undefined],
  ["kv --endpoints", undefined],
  ["get pods", "objects get"],
  ["apply -f -", "objects apply"],
  ["apply -h", undefined],
  ["describe get", undefined],
])("findShortCommand() gives for `%s` %s", (line, name) => {
  const found = findShortCommand(line.split(" "));
  expect(found && `${found.script} ${found.name}`).toBe(name);
});

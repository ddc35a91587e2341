import { expect, it } from "vitest";
import { findShortCommand } from "./short-command.ts";

it.each([
  ["kv get a", "get"],
  ["kv --endpoints=a:1 -w json --user get put a b", "put"],
  ["kv endpoint health", "endpoint"],
  ["kv --debug backup get", undefined],
  ["kv snapshot save get", "snapshot"],
  ["kv snapshot restore save", undefined],
  ["kv get --help", undefined],
  ["kv --endpoints", undefined],
  ["get pods", undefined],
])("findShortCommand() gives for `%s` %s", (line, name) => {
  expect(findShortCommand(line.split(" "))).toBe(name);
});

import { expect, it } from "vitest";
import { KV_EXIT, KvError } from "../kv-error.ts";
import { createProgram, parseProgram } from "../command-parser.ts";
import { makeCommandGroup } from "./group.ts";

const output = { out: () => {}, err: () => {}, columns: undefined };

it.each([
  ["grnat", 'unknown command "grnat" for "sagong kv lease" (did you mean grant?)'],
  ["keepalive", 'unknown command "keepalive" for "sagong kv lease" (did you mean keep-alive?)'],
  ["bogus", 'unknown command "bogus" for "sagong kv lease"'],
  ["extend", 'unknown command "extend" for "sagong kv lease" (did you mean time extend?)'],
])("makeCommandGroup() rejects %s, and suggests the closest command", (word, sentence) => {
  const group = makeCommandGroup(createProgram("lease", output), "sagong kv lease");
  group.command("grant");
  group.command("keep-alive");
  group.command("time").command("extend");
  expect(() => parseProgram(group, [word])).toThrow(new KvError(KV_EXIT.failure, sentence));
});

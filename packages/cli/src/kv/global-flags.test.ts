import { Command } from "commander";
import { describe, expect, it } from "vitest";
import { addGlobalFlags, normalizeArguments } from "./global-flags.ts";

function createTestProgram(): Command {
  const all = addGlobalFlags(new Command());
  all.command("get").option("--prefix").option("--keys-only").option("--rev <revision>");
  all.command("make-mirror").option("--prefix <prefix>");
  const member = all.command("member");
  member.command("list");
  member.command("add");
  all.command("move-leader");
  return all;
}

const normalize = (
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): readonly string[] => normalizeArguments(createTestProgram(), args, env);

describe("normalizeArguments", () => {
  it("puts environment variables first, so that flags override them", () => {
    const env = { ETCDCTL_ENDPOINTS: "a:1", ETCDCTL_HEX: "true", ETCDCTL_DEBUG: "0", HOME: "/" };
    expect(normalize(["get", "x"], env)).toEqual(["--hex", "--endpoints=a:1", "get", "x"]);
    expect(normalize(["get", "--hex=false"], env)).toEqual(["--endpoints=a:1", "get"]);
  });

  it("parses Go's boolean syntax, but only before --", () => {
    expect(normalize(["get", "--prefix=t", "--keys-only=F", "--", "--prefix=t"])).toEqual([
      "get",
      "--prefix",
      "--",
      "--prefix=t",
    ]);
    expect(normalize(["get", "-w=json", "--rev=3"])).toEqual([
      "get",
      "--write-out=json",
      "--rev=3",
    ]);
    expect(() => normalize(["get", "--prefix=maybe"])).toThrow(
      'invalid argument "maybe" for "--prefix" flag: ' +
        'strconv.ParseBool: parsing "maybe": invalid syntax',
    );
  });

  it("turns --flag=false into --no-flag for flags that default to true", () => {
    expect(normalize(["--insecure-transport=false", "get"])).toEqual([
      "--no-insecure-transport",
      "get",
    ]);
    expect(normalize(["--insecure-transport=false", "--insecure-transport=1"])).toEqual([
      "--insecure-transport",
    ]);
  });

  it("uses the command's definition to tell flags from values, and leaves values unchanged", () => {
    expect(normalize(["make-mirror", "--prefix=maybe"])).toEqual(["make-mirror", "--prefix=maybe"]);
    expect(normalize(["--user", "get", "get", "--rev", "--hex=false"])).toEqual([
      "--user=get",
      "get",
      "--rev=--hex=false",
    ]);
  });

  it("expands an unambiguous prefix of a command name", () => {
    expect(normalize(["mem", "l"])).toEqual(["member", "list"]);
    expect(normalize(["m", "list"])).toEqual(["m", "list"]);
    expect(normalize(["get", "mem"])).toEqual(["get", "mem"]);
  });
});

import { Command as Program } from "commander";
import { expect, it } from "vitest";
import { parseDurationFlag } from "./command-line.ts";
import { recordFlags } from "./flag-texts.ts";

it("recordFlags() shows each flag as given, or its default", () => {
  const program = new Program()
    .option("--key-file <file>", "", () => "-----BEGIN PRIVATE KEY-----")
    .option("--period <duration>", "", parseDurationFlag, 5_000)
    .option("--grace <duration>", "", parseDurationFlag, 60_000)
    .option("--share-keys", "")
    .option("--cleanup", "", false)
    .option("--config <file>", "");
  const flags = recordFlags(program);
  program.parse(["--key-file=sa.key", "--period", "1500ms", "--share-keys"], { from: "user" });
  expect(flags()).toEqual({
    "key-file": "sa.key",
    period: "1500ms",
    grace: "1m",
    "share-keys": "true",
    cleanup: "false",
    config: "",
  });
});

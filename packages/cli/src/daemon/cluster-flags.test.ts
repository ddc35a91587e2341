import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { claimDataDir, ignoredFlagsWarning, markReady } from "@sagong/orchestrator/parts";
import { Command } from "commander";
import { afterEach, beforeEach, expect, it } from "vitest";
import { clusterFlags } from "./cluster-flags.ts";

let dataDir: string;
let release: () => void;
beforeEach(async () => {
  dataDir = mkdtempSync(`${tmpdir()}/sagong-cluster-flags-`);
  release = await claimDataDir({ dataDir, members: 1 });
});
afterEach(() => {
  release();
  rmSync(dataDir, { recursive: true });
});

/** A command with some flags of `sagong start`. */
function createStartCommand(...words: readonly string[]): Command {
  return new Command()
    .option("--data-dir <folder>")
    .option("-d, --detach")
    .option("--single", "", false)
    .option("--members <n>")
    .option("--port-offset <n>")
    .option("--container-runtime <kind>", "", "auto")
    .option("--runtime-config <settings>")
    .parse(words, { from: "user" });
}

const ignoredFlagsOf = (...words: readonly string[]): string | undefined =>
  ignoredFlagsWarning(dataDir, clusterFlags(createStartCommand(...words), true));

it("lists each flag that differs from the running cluster, with its current value", () => {
  markReady(
    dataDir,
    clusterFlags(createStartCommand("--detach", "--runtime-config", "api/beta=true")),
  );
  expect(
    ignoredFlagsOf(
      "--detach",
      "--single",
      "--members=3",
      "--port-offset=9000",
      "--container-runtime=oci",
    ),
  ).toBe(
    "The cluster already runs, so these flags have no effect: --single, --members 3 (it has 1), " +
      "--port-offset 9000 (it has 0), --container-runtime oci (it has auto). To use them, stop it first with `sagong stop`.",
  );
});

it("reports nothing if the flags match the running cluster", () => {
  const words = ["--single", "--members=1", "--port-offset=0", "--runtime-config=api/beta=true"];
  markReady(dataDir, clusterFlags(createStartCommand(...words)));
  expect(
    ignoredFlagsOf(...words, "--container-runtime=auto", `--data-dir=${dataDir}`),
  ).toBeUndefined();
});

it("compares the main settings that the folder keeps", () => {
  markReady(dataDir);
  expect(ignoredFlagsOf("--members=1")).toBeUndefined();
  expect(ignoredFlagsOf("--members=3")).toContain("--members 3 (it has 1)");
});

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { typeCommand } from "@sagong/base/testing";
import { type KeptFlags, writeKeptFlags } from "@sagong/orchestrator/parts";
import type { Command as Program } from "commander";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { type HelpListener, parseArguments } from "../command-line.ts";
import { initCommand } from "../commands/init.ts";
import { joinCommand } from "../commands/join.ts";
import { startCommand } from "../commands/start.ts";
import { applyKeptFlags, isKeptFlag, type KeepingFlags } from "./kept-flags.ts";

const COMMANDS = { start: startCommand, init: initCommand, join: joinCommand };
type Name = keyof typeof COMMANDS;

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(`${tmpdir()}/sagong-kept-`);
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
});

async function declare(name: Name): Promise<Program> {
  const { promise, resolve: onHelp } = Promise.withResolvers<Program>();
  const listener: HelpListener = { onHelp };
  await typeCommand((args, io) => COMMANDS[name](args, { ...io, ...listener }), ["--help"]);
  return promise;
}

/** Does with the flags what the command does. Returns the flags that it would run with, or its error. */
async function start(name: Name, ...args: readonly string[]): Promise<KeptFlags | string> {
  const program = await declare(name);
  const { code, err } = await typeCommand(
    async (_, io) =>
      parseArguments(program, args) ?? (await applyKeptFlags(program, dataDir, io)) ?? 0,
    [],
  );
  if (code !== 0) return err;
  const { kept, ...flags } = program.opts<KeepingFlags & KeptFlags>();
  await writeKeptFlags(dataDir, kept);
  return flags;
}

it.each(["start", "init", "join"] as const)(
  "%s keeps the protections that it omits",
  async (name) => {
    await start(
      name,
      "--host-processes=never",
      "--container-runtime=oci",
      "--registry-mirror=*=https://mirror.example",
      "--apiserver-arg=encryption-provider-config=keys.yaml",
      "--apiserver-arg=audit-log-path=-",
    );
    await start(name, "--apiserver-arg=anonymous-auth=false");
    expect(await start(name)).toMatchObject({
      hostProcesses: "never",
      containerRuntime: "oci",
      registryMirror: [["*", "https://mirror.example"]],
      apiserverArg: [
        "--anonymous-auth=false",
        "--audit-log-path=-",
        `--encryption-provider-config=${resolve("keys.yaml")}`,
      ],
    });
  },
);

it("a start changes or removes only the flags that it names", async () => {
  const apiServer = ["a=1", "b=1", "b=2", "c=1"].map((arg) => `--apiserver-arg=${arg}`);
  await start("init", "--firewall", "--encrypt", "--host-processes=never", ...apiServer);
  writeFileSync(`${dataDir}/cluster.json`, '{"format":1,"members":1,"hasRun":true}');
  await start("init", "--no-encrypt", "--forget=host-processes,a", "--apiserver-arg=b=3");
  expect(await start("init")).toMatchObject({
    firewall: true,
    encrypt: false,
    hostProcesses: "allow",
    apiserverArg: ["--b=3", "--c=1"],
  });
  await start("init", "--apiserver-arg=");
  expect(await start("init")).toMatchObject({ firewall: true, apiserverArg: [] });
});

it.each(["init", "join"] as const)("%s closes and encrypts only a new machine", async (name) => {
  expect(await start(name)).toMatchObject({ firewall: true, encrypt: true });
  expect(await start(name, "--no-encrypt")).toMatchObject({ firewall: true, encrypt: false });
  rmSync(`${dataDir}/protection.json`);
  writeFileSync(`${dataDir}/cluster.json`, '{"format":1,"members":1,"hasRun":true}');
  expect(await start(name)).toMatchObject({ defaults: [] });
});

it("a given runtime replaces an earlier endpoint, but cannot override --host-processes=never", async () => {
  await start("start", "--host-processes=never", "--container-runtime-endpoint=unix:///cri.sock");
  expect(await start("start", "--container-runtime=oci")).not.toHaveProperty(
    "containerRuntimeEndpoint",
  );
  expect(await start("start", "--container-runtime=process")).toContain("--host-processes never:");
});

/** The folder's record keeps these. */
const RECORDED = `address advertise-address apiserver-cert-extra-sans backup-command backup-dir backup-every backup-keep
  control-plane control-plane-endpoint in members network node-name nodes port-offset public-ports no-public-ports
  simulated-capacity simulated-labels simulated-nodes simulated-taints store-only`;
/** A start without one of these is at least as safe. */
const HARMLESS = `base-image cni-bin-dir data-dir detach discovery-token-ca-cert-hash discovery-token-unsafe-skip-ca-verification
  emulated-version experimental-transport force-new-cluster identity insecure-registry log-level no-encrypt no-firewall port
  publish refill-members restore-at restore-from scheduler-config service single skip-token-print token token-file`;

it.each(["start", "init", "join"] as const)(
  "every flag of %s is kept, or safe to omit",
  async (name) => {
    const program = await declare(name);
    const known = `${RECORDED} ${HARMLESS}`.split(/\s+/).map((flag) => `--${flag}`);
    const flags = program.options.map(({ long = "" }) => long);
    expect(flags.filter((flag) => !isKeptFlag(program, flag) && !known.includes(flag))).toEqual([]);
  },
);

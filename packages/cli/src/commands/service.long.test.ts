import { execFile } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { hasCode } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { typeCommand } from "@sagong/base/testing";
import { MachineRemovedError } from "@sagong/orchestrator/parts";
import {
  dataDirOf,
  formatUnit,
  installService,
  type ServiceDependencies,
  serviceFolder,
} from "@sagong/orchestrator/service";
import { afterEach, beforeEach, expect, it } from "vitest";
import { runForegroundCommand } from "../cluster/run-cluster.ts";
import { uninstallCommand } from "./uninstall.ts";

let dir: string;
let calls: string[];
let systemd: ServiceDependencies;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-service-"));
  calls = [];
  const run = async (program: string, args: readonly string[]): Promise<string> => {
    calls.push([program, ...args].join(" "));
    return "";
  };
  systemd = { unitDir: dir, run };
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const PROGRAM = ["/usr/bin/node", "/opt/sagong.mjs"] as const;

it("installService() writes a unit that runs the same command, and starts it", async () => {
  const words = ["join", "10.0.0.1:6443", "--service", "--node-name=a"];
  await installService({ words, dataDir: "/srv/a" }, { program: PROGRAM, env: {} }, systemd);
  const path = join(dir, "sagong.service");
  const command = '"/usr/bin/node" "/opt/sagong.mjs" "join" "10.0.0.1:6443" "--node-name=a"';
  expect(readFileSync(path, "utf8")).toContain(`\nExecStart=/usr/bin/env ${command}\n`);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(serviceFolder(systemd)).toBe("/srv/a");
  expect(calls.slice(1)).toEqual([
    "systemctl daemon-reload",
    "systemctl enable --now sagong.service",
  ]);
  const again = installService(
    { words, dataDir: "/srv/b" },
    { program: PROGRAM, env: {} },
    systemd,
  );
  await expect(again).rejects.toThrow("it exists already");
});

it("installService() keeps credentials out of the unit, in a private file", async () => {
  const words = ["join", "a:6443", "--token", "abc.secret", '--backup-command=KEY="secret" up $X'];
  const env = { HTTPS_PROXY: "http://me:secret@proxy" };
  await installService({ words, dataDir: "/srv/a" }, { program: PROGRAM, env }, systemd);
  const unit = readFileSync(join(dir, "sagong.service"), "utf8");
  expect(unit).toContain(`EnvironmentFile=-${dir}/sagong.env\n`);
  expect(unit).not.toContain("secret");
  expect(statSync(join(dir, "sagong.env")).mode & 0o777).toBe(0o600);
  expect(readFileSync(join(dir, "sagong.env"), "utf8"))
    .toBe(String.raw`HTTPS_PROXY="http://me:secret@proxy"
SAGONG_JOIN_TOKEN="abc.secret"
SAGONG_BACKUP_COMMAND="KEY=\"secret\" up \$X"
`);
});

it("formatUnit() keeps credential and CA variables, and makes the unit wait for its folders", () => {
  const env = {
    HOME: "/root",
    DOCKER_CONFIG: "/srv/docker",
    SSL_CERT_FILE: "/srv/ca.pem",
    SSL_CERT_DIR: "/srv/authorities",
  };
  const folders = { workingDir: "/mnt/work", dataDir: "/mnt/big disk/data" };
  const lines = formatUnit({ command: PROGRAM, ...folders, env: { ...env, TERM: "xterm" } }).split(
    "\n",
  );
  expect(lines.filter((line) => line.startsWith('Environment="'))).toEqual(
    Object.entries(env).map(([name, value]) => `Environment="${name}=${value}"`),
  );
  expect(lines).toContain(
    'RequiresMountsFor="/mnt/big disk/data" "/mnt/work" "/usr/bin/node" "/opt/sagong.mjs"',
  );
});

it("installService() leaves no unit behind if systemd does not start it", async () => {
  const run = async (_: string, [command]: readonly string[]): Promise<string> => {
    if (command === "enable") throw new Error("systemctl enable: no");
    return "";
  };
  const service = { words: ["init"], dataDir: "/srv/a" };
  const installed = installService(service, { program: PROGRAM, env: {} }, { unitDir: dir, run });
  await expect(installed).rejects.toThrow("Cannot start sagong.service: systemctl enable: no");
  expect(readdirSync(dir)).toEqual([]);
});

it("uninstallCommand() removes a broken service, and keeps unrelated folders", async () => {
  const dataDir = join(dir, "data");
  const unit = { command: [...PROGRAM, "init"], workingDir: "/", dataDir, env: {} };
  writeFileSync(join(dir, "sagong.service"), formatUnit(unit));
  const uninstall = (...args: readonly string[]) =>
    typeCommand(
      (words, io) => uninstallCommand(words, io, systemd),
      args,
      new AbortController().signal,
    );
  const { code, err } = await uninstall("--yes", `--data-dir=${dir}`);
  expect([code, err]).toEqual([1, expect.stringContaining("expected the data folder of")]);
  expect(calls).toEqual([]);
  mkdirSync(dataDir);
  expect(await uninstall()).toMatchObject({ code: 0, err: "" });
  expect(readdirSync(dir)).toEqual(["data"]);
  expect(calls).toEqual(["systemctl disable --now sagong.service", "systemctl daemon-reload"]);
});

it("runForegroundCommand() exits with a code that prevents restarts if the machine was removed", async () => {
  const place = { command: "init", dataDir: dir };
  const fail = (error: Error) => (_: readonly string[], io: Io) =>
    runForegroundCommand(place, io, () => Promise.reject(error));
  const { signal } = new AbortController();
  const removed = new MachineRemovedError("machine a was removed from the cluster");
  expect((await typeCommand(fail(removed), [], signal)).code).toBe(3);
  expect((await typeCommand(fail(new Error("port in use")), [], signal)).code).toBe(1);
  const unit = formatUnit({ command: PROGRAM, workingDir: "/", dataDir: dir, env: {} });
  expect(unit).toContain("RestartPreventExitStatus=2 3\n");
});

it("formatUnit() quotes arguments so that systemd accepts the unit", async (context) => {
  const command = [process.execPath, "--data-dir=/a b/100%", '$HOME "q" \\'];
  const place = { workingDir: "/", dataDir: "/a b/100%" };
  const text = formatUnit({ command, ...place, env: { PATH: "/bin" } });
  expect(text).toContain(String.raw`"--data-dir=/a b/100%%" "$$HOME \"q\" \\"`);
  expect(dataDirOf(text)).toBe(place.dataDir);
  const path = join(dir, "sagong-test.service");
  writeFileSync(path, text);
  try {
    const { stderr } = await promisify(execFile)("systemd-analyze", ["verify", path]);
    // Older versions do not know one of the fields, and ignore it.
    expect(stderr.replaceAll(/^.*DelegateSubgroup.*\n?/gm, "")).toBe("");
  } catch (error) {
    if (!hasCode(error, "ENOENT") || process.env["CI"] === "true") throw error;
    context.skip("skipped: needs systemd-analyze");
  }
});

it("formatUnit() escapes line breaks in arguments and variables, so that they stay in their field", () => {
  const text = "a\nExecStartPre=/bin/false\r";
  const options = { command: [...PROGRAM, text], workingDir: "/", dataDir: "/srv/a" };
  const unit = formatUnit({ ...options, env: { NO_PROXY: text } });
  expect(unit).toContain(String.raw`Environment="NO_PROXY=a\nExecStartPre=/bin/false\r"`);
  expect(unit).not.toMatch(/^ExecStartPre/m);
});

it.each(["/srv/a\nUser=nobody", "/srv/a\\"])("formatUnit() refuses the path %j", (path) => {
  const options = { command: PROGRAM, workingDir: "/", dataDir: "/srv/a", env: {} };
  expect(() => formatUnit({ ...options, dataDir: path })).toThrow("expected no control characters");
  expect(() => formatUnit({ ...options, workingDir: path })).toThrow("Cannot use --service");
});

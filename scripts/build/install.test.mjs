// @ts-check
/**
 * Tests install.sh with small archives in which the shell stands in for Node.
 * test/package/host-projects.test.ts tests the real archive.
 */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";

const INSTALLER = fileURLToPath(
  new URL("../../packages/orchestrator/programs/install.sh", import.meta.url),
);
let [dir, prefix] = ["", ""];

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-install-"));
  prefix = join(dir, "it's my $prefix");
  onTestFinished(() => rmSync(dir, { recursive: true }));
});

/** Returns the archive's path. @param {string} version */
function writeRelease(version, { arch = String(process.arch), program = `echo ${version}` } = {}) {
  const name = `sagong-${version}-linux-${arch}`;
  const folder = join(dir, version);
  mkdirSync(join(folder, name, "bin"), { recursive: true });
  copyFileSync("/bin/sh", join(folder, name, "node"));
  writeFileSync(join(folder, name, "bin/sagong.mjs"), `${program}\n[ "$1" != wait ] || read _\n`);
  for (const place of [folder, join(folder, name)]) copyFileSync(INSTALLER, `${place}/install.sh`);
  const pack = `tar -czf ${name}.tar.gz ${name} && sha256sum *.gz >SHA256SUMS`;
  execFileSync("sh", ["-c", pack], { cwd: folder });
  return join(folder, `${name}.tar.gz`);
}

/** @param {string} version */
const install = (version) => shell(join(dir, version, "install.sh"), "--prefix", prefix);
/** @param {...string} words */
const shell = (...words) => spawnSync("sh", words, { encoding: "utf8" });
const runInstalledProgram = () =>
  execFileSync(join(prefix, "bin/sagong"), { encoding: "utf8" }).trim();
const versions = () =>
  readdirSync(join(prefix, "lib/sagong/versions")).map((name) => name.replace(/-.*/, ""));

/** Resolves with the function that ends the process. */
async function startProcess() {
  const child = spawn(join(prefix, "bin/sagong"), ["wait"]);
  const ended = once(child, "exit");
  const end = async () => void (child.kill(), await ended);
  onTestFinished(end);
  await once(child.stdout, "data");
  return end;
}

describe.skipIf(process.platform !== "linux")("install.sh", () => {
  it("can be repeated, and uninstalls everything that it installed", () => {
    writeRelease("1.0.0");
    expect(install("1.0.0")).toMatchObject({ status: 0, stderr: "" });
    expect(install("1.0.0").stdout).toContain(`Add ${prefix}/bin to PATH`);
    expect([runInstalledProgram(), versions()]).toEqual(["1.0.0", ["1.0.0"]]);
    expect(shell(join(prefix, "lib/sagong/current/install.sh"), "--remove").status).toBe(0);
    expect(readdirSync(prefix, { recursive: true, encoding: "utf8" }).toSorted()).toEqual([
      "bin",
      "lib",
    ]);
  });

  it("keeps the previous version and running versions", async () => {
    for (const version of ["1", "2", "3", "4", "5"]) writeRelease(version);
    install("1");
    const end = await startProcess();
    for (const version of ["2", "3"]) install(version);
    expect(install("4").stdout).toMatch(/Processes of 1-\w+ go on[^]*sagong upgrade/);
    expect([runInstalledProgram(), versions()]).toEqual(["4", ["1", "3", "4"]]);
    expect(shell(INSTALLER, "--prefix", prefix, "--remove").stderr).toMatch(/process \d+ uses/);
    await end();
    install("5");
    expect(versions()).toEqual(["4", "5"]);
  });

  it("changes nothing if the archive is damaged, is for another machine, or does not run", () => {
    writeRelease("1");
    install("1");
    appendFileSync(writeRelease("2"), "x");
    expect(install("2").stderr).toMatch(/has the checksum \w{64}, expected \w{64}/);
    const other = writeRelease("3", { arch: "riscv64" });
    expect(install("3").stderr).toContain("has no archive for this machine");
    expect(shell(INSTALLER, `--prefix=${prefix}`, other).stderr).toContain("not for this machine");
    writeRelease("4", { program: "echo no GLIBC_2.28 >&2; exit 1" });
    expect(install("4")).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/Node does not run here.*no GLIBC_2.28/),
    });
    expect([runInstalledProgram(), versions()]).toEqual(["1", ["1"]]);
    expect(readdirSync(join(prefix, "lib/sagong"))).toEqual(["current", "versions"]);
  });

  it("does not replace the command that npm has installed", () => {
    writeRelease("1");
    mkdirSync(join(prefix, "bin"), { recursive: true });
    writeFileSync(join(prefix, "of-npm"), "npm's");
    symlinkSync("../of-npm", join(prefix, "bin/sagong"));
    expect(install("1").stderr).toContain("npm uninstall --global sagong");
    expect(readFileSync(join(prefix, "bin/sagong"), "utf8")).toBe("npm's");
    expect(existsSync(join(prefix, "lib"))).toBe(false);
  });
});

// @ts-check
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { afterEach, beforeEach, expect, it } from "vitest";
import { cloneCommit, readCleanCommit } from "./checkout.mjs";
import { runStep } from "./run-step.mjs";

const COMMIT =
  "git add . && git -c user.name=a -c user.email=a -c commit.gpgsign=false commit -m a";
const STEP = { name: "ci", checks: "", minutes: 1 };
let folder = "";
let root = "";

beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/sagong-release-`);
  root = mkdtempSync(`${folder}/checkout-`);
  shell(`git init && mkdir docs && echo '{"version":"1.0.0"}' >package.json && ${COMMIT}`);
});
afterEach(() => rmSync(folder, { recursive: true }));

it("runStep() returns the figures of a step, and the log of one that fails", async () => {
  const passed = await run(`echo '{"passed":1200}' >"$JSON"`);
  expect(passed).toMatchObject({ status: "passed", figures: { passed: 1200 } });
  const { status, reason = "" } = await run('echo "cannot start $ETCD"; exit 3');
  const [cause, log = ""] = reason.split("; see ");
  expect([status, cause]).toEqual(["failed", "ended with 3"]);
  expect(readFileSync(log, "utf8")).toBe("cannot start /opt/my tools/etcd\n");
});

it("runStep() does not pass a step without its program or its figures", async () => {
  expect(await run('true "$E2E"')).toMatchObject({
    status: "lacks a program",
    reason: "needs --e2e",
  });
  expect(await run('true "$JSON"')).toMatchObject({ status: "failed" });
});

it("runStep() does not pass a step that ends well after an interrupt", async () => {
  const stopping = new AbortController();
  const running = run(
    `trap "exit 0" INT; : >${folder}/started; while :; do sleep 0.1; done`,
    stopping.signal,
  );
  await expect.poll(() => existsSync(`${folder}/started`)).toBe(true);
  stopping.abort();
  expect(await running).toMatchObject({ status: "interrupted" });
});

it("a step finds the data of old releases that lies beside the checkout", async () => {
  shell("mkdir -p ../shared/data");
  expect(await run("test -d ../shared/data")).toMatchObject({ status: "passed" });
});

it("readCleanCommit() refuses uncommitted code", () => {
  shell("echo 1 >code.js");
  expect(() => readCleanCommit(root)).toThrow(/committed code[^]*code\.js/);
});

/** @param {string} command */
async function run(command, signal = new AbortController().signal) {
  const commit = readCleanCommit(root);
  const logs = mkdtempSync(`${folder}/logs-`);
  const clone = `${logs}/clone`;
  cloneCommit(root, commit, clone);
  const inputs = [
    { variable: "ETCD", flag: "etcd", path: "/opt/my tools/etcd" },
    { variable: "E2E", flag: "e2e" },
  ];
  return await runStep({ ...STEP, command }, { clone, logs, inputs, signal });
}

/** @param {string} command */
function shell(command) {
  execFileSync("sh", ["-c", command], { cwd: root, stdio: "pipe" });
}

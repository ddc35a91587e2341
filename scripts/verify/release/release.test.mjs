// @ts-check
import { execFile, execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it } from "vitest";
import { recordPage } from "../../generate/docs/record-page.mjs";
import { cloneCommit, findStaleReason, readCleanCommit } from "./checkout.mjs";
import { readRecord, saveAttempt } from "./record.mjs";
import { runStep } from "./run-step.mjs";

const COMMIT =
  "git add . && git -c user.name=a -c user.email=a -c commit.gpgsign=false commit -m a";
const STEP = { name: "ci", checks: "", minutes: 1 };
let folder = "";
let root = "";

beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/sagong-record-`);
  root = mkdtempSync(`${folder}/checkout-`);
  shell(`git init && mkdir docs && echo '{"version":"1.0.0"}' >package.json && ${COMMIT}`);
});
afterEach(() => rmSync(folder, { recursive: true }));

it("the record keeps a failure after the step has passed, without the machine's paths", async () => {
  await run('echo "cannot start $ETCD"; exit 3');
  await run(`echo '{"passed":1200,"skipped":2,"failures":[]}' >"$JSON"`);
  const page = recordPage(readRecord(root));
  expect(page).toMatch(/`ci` \| passed, failed 1 × before.*1,200 passed, 2 skipped/);
  expect(page).not.toContain("cannot start");
  expect(page).not.toMatch(/^(?:##|- )/m);
  expect(readRecord(root)?.attempts[0]).toMatchObject({
    reason: "ended with 3",
    lastLines: ["cannot start $ETCD"],
  });
  expect(page).toContain("`soak` | did not run");
});

it("runStep() does not pass a step without its program or its figures", async () => {
  expect(await run('true "$E2E"')).toMatchObject({
    status: "lacks a program",
    reason: "needs --e2e",
  });
  expect(await run('true "$JSON"')).toMatchObject({ status: "failed" });
});

it("runStep() records a step as unfinished while it runs, and after an interrupt", async () => {
  const stopping = new AbortController();
  const running = run(
    `trap "exit 0" INT; : >${folder}/started; while :; do sleep 0.1; done`,
    stopping.signal,
  );
  await expect.poll(() => existsSync(`${folder}/started`)).toBe(true);
  const before = readRecord(root);
  stopping.abort();
  await running;
  expect(before?.attempts).toMatchObject([{ status: "unfinished" }]);
  expect(readRecord(root)?.attempts).toMatchObject([
    { status: "unfinished", reason: "interrupted" },
  ]);
});

it("a commit of the record and its figures makes no step stale, but other text does", async () => {
  shell(`echo "<!-- generated: a -->1<!-- end -->" >README.md && ${COMMIT}`);
  const attempt = await run("true");
  shell(`echo "<!-- generated: a -->2<!-- end -->" >README.md && ${COMMIT}`);
  expect(staleReasonOf(attempt)).toBeUndefined();
  shell(`echo text >>README.md && ${COMMIT}`);
  expect(staleReasonOf(attempt)).toBe("README.md has changed");
});

it("a step is stale after its code has moved, with another command, or without its commit", async () => {
  shell("mkdir -p scripts/verify/a test && echo 1 >scripts/verify/a/ü.txt");
  shell(`echo '"./a/b.mjs"' >scripts/verify/a.mjs && : >scripts/verify/a/b.mjs && ${COMMIT}`);
  const attempt = await run(": npm run verify -- a");
  shell(`echo 2 >test/other.ts && ${COMMIT}`);
  expect(staleReasonOf(attempt)).toBeUndefined();
  expect(staleReasonOf(attempt, "true")).toBe("its command has changed");
  expect(staleReasonOf({ ...attempt, commit: "1".repeat(40) })).toBe("this clone lacks its commit");
  shell(`mv scripts/verify/a/ü.txt test && ${COMMIT}`);
  expect(staleReasonOf(attempt)).toBe("scripts/verify/a/ü.txt has changed");
});

it("a stale result stays on the page until its own step has a new one", async () => {
  const old = await run("false");
  await saveAttempt(root, { ...old, step: "site" });
  const page = recordPage(readRecord(root));
  shell(`echo 1 >code.js && ${COMMIT}`);
  await run('true "$E2E"');
  expect(recordPage(readRecord(root)).match(/^\|.*/gm)).toEqual(page.match(/^\|.*/gm));
  await run("true");
  const later = recordPage(readRecord(root));
  expect(later).toContain(`\`ci\` | passed | ${readCleanCommit(root).slice(0, 9)}`);
  expect(later).toContain(`\`site\` | **failed** | ${old.commit.slice(0, 9)}`);
});

it("a step finds the data of old releases that lies beside the checkout", async () => {
  shell("mkdir -p ../shared/data");
  expect(await run("test -d ../shared/data")).toMatchObject({ status: "passed" });
});

it("readCleanCommit() refuses uncommitted code", () => {
  shell("echo 1 >code.js");
  expect(() => readCleanCommit(root)).toThrow(/committed code[^]*code\.js/);
});

it("saveAttempt() loses nothing when two processes write", async () => {
  const code = `import { saveAttempt } from "${new URL("record.mjs", import.meta.url).href}";
    for (let at = 0; at < 200; at++) await saveAttempt(".", { step: process.pid + "-" + at });`;
  const write = () =>
    promisify(execFile)(process.execPath, ["--input-type=module", "-e", code], { cwd: root });
  await Promise.all([write(), write()]);
  expect(readRecord(root)?.attempts).toHaveLength(400);
});

/** @param {string} command */
async function run(command, signal = new AbortController().signal) {
  const commit = readCleanCommit(root);
  const stale = readRecord(root)?.attempts.filter((one) => staleReasonOf(one));
  const logs = mkdtempSync(`${folder}/logs-`);
  const clone = `${logs}/clone`;
  cloneCommit(root, commit, clone);
  const inputs = [
    { variable: "ETCD", flag: "etcd", path: "/opt/my tools/etcd" },
    { variable: "E2E", flag: "e2e" },
  ];
  return await runStep(
    { ...STEP, command },
    { clone, commit, logs, inputs, signal, save: (attempt) => saveAttempt(root, attempt, stale) },
  );
}

/** @param {import("./record.mjs").Attempt} attempt */
function staleReasonOf(attempt, command = attempt.command) {
  return findStaleReason(root, { ...STEP, command }, attempt);
}

/** @param {string} command */
function shell(command) {
  execFileSync("sh", ["-c", command], { cwd: root, stdio: "pipe" });
}

import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Io } from "@sagong/base/terminal";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { findAuthor } from "../../project/find-author.ts";
import type { DevProject } from "../../project/load-project.ts";
import { checkFirstTarget, checkOrigin, findOrigin } from "./check-origin.ts";
import type { Release } from "./release.ts";

const root = mkdtempSync(join(tmpdir(), "sagong-origin-"));
afterAll(() => rmSync(root, { recursive: true }));
const env = { PATH: process.env["PATH"], HOME: root };
const io = { env, signal: new AbortController().signal } as unknown as Io; // Nothing is printed.

function git(folder: string, ...words: readonly string[]): void {
  execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@a", ...words], {
    cwd: folder,
    env,
  });
}

function hasGit(): boolean {
  return spawnSync("git", ["--version"]).status === 0;
}

function repository({ from, remote }: { from?: string; remote?: string } = {}): string {
  const folder = mkdtempSync(join(root, "app-"));
  git(folder, ...(from ? ["clone", "-q", from, "."] : ["init", "-q"]));
  git(folder, "commit", "-q", "--allow-empty", "-m", folder);
  if (remote) git(folder, "config", "remote.origin.url", remote);
  return folder;
}

/** Resolves with whether `second` may follow a release of `first`. */
async function mayFollow(first: string, second: string, { isNamed = false, isOld = false } = {}) {
  const content = isOld ? {} : { origin: await findOrigin(first, io) };
  const release = { ...(await findAuthor(first, io)), content } as Release; // No other field is read.
  const project = { folder: second, isNamed } as DevProject; // No other field is read.
  const own = { origin: await findOrigin(second, io), project };
  return checkOrigin([release], own, { io, namespace: "app" }).then(
    () => true,
    (error: Error) => !error.message.includes("add --adopt") && Promise.reject(error),
  );
}

describe.skipIf(!hasGit())("checkOrigin(), which needs git,", () => {
  it.each([false, true])("accepts a clone, and no other repository (0.3.0: %s)", async (isOld) => {
    const first = repository();
    expect(await mayFollow(first, repository({ from: first }), { isOld })).toBe(true);
    expect(await mayFollow(first, repository(), { isOld, isNamed: true })).toBe(false);
  });

  it("compares remotes without their logins, and tells copies of a template apart", async () => {
    const first = repository({ remote: "https://ann:token@git.test/team/app.git" });
    expect((await findOrigin(first, io)).remotes).toEqual(["git.test/team/app"]);
    for (const remote of ["git@git.test:team/app.git", "ssh://git@git.test:22/team/app"])
      expect(await mayFollow(first, repository({ remote }))).toBe(true);
    const copy = repository({ from: first, remote: "git@git.test:other/app.git" });
    expect(await mayFollow(first, copy)).toBe(false);
  });

  it("refuses another folder of the same repository", async () => {
    const first = repository();
    mkdirSync(join(first, "app"));
    expect(await mayFollow(first, join(first, "app"))).toBe(false);
  });
});

it("checkOrigin() accepts another folder without Git only if the project has a name", async () => {
  const [first, second] = [mkdtempSync(join(root, "a-")), mkdtempSync(join(root, "b-"))];
  expect(await mayFollow(first, first)).toBe(true);
  expect(await mayFollow(first, second)).toBe(false);
  expect(await mayFollow(first, second, { isNamed: true })).toBe(true);
});

it("checkFirstTarget() refuses the current context of the home folder", () => {
  // A cluster in the clone's folder would come first.
  const startFolder = process.cwd();
  process.chdir(root);
  onTestFinished(() => process.chdir(startFolder));
  mkdirSync(join(root, ".kube"));
  writeFileSync(join(root, ".kube/config"), "{}");
  const session = { io, server: "https://work.test" };
  expect(() => checkFirstTarget({}, session)).toThrow(/work.test.* add --context/);
  expect(() => checkFirstTarget({ context: "work" }, session)).not.toThrow();
  const named = { ...io, env: { ...env, KUBECONFIG: join(root, ".sagong/kubeconfig") } };
  expect(() => checkFirstTarget({}, { ...session, io: named })).not.toThrow();
});

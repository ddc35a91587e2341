/** The checks of `npm run verify -- artifacts`. Each one works outside the checkout, and rejects if it fails. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { SAGONG_VERSION } from "@sagong/base";
import { findArchiveNode } from "../../support/archive-node.ts";
import { LocalCluster, type SagongProgram } from "../../support/local-cluster.ts";
import { runMainJob, startOnFreePorts } from "../../support/main-job.ts";
import { repositoryRoot } from "../../support/repository-root.ts";
import { run, type RunOptions } from "../../support/tools.ts";
import { FreshInstall } from "./stranger.ts";

interface Artifacts {
  /** Folder with the files of `npm run release`. */
  readonly release: string;
  /** Folder that the caller deletes. */
  readonly scratch: string;
  readonly commit: string;
}

const LIMIT_MS = 600_000;
const NAME = `sagong-${SAGONG_VERSION}`;

export const ARTIFACT_CHECKS: Readonly<Record<string, (artifacts: Artifacts) => Promise<void>>> = {
  build: ({ release, scratch }) => buildRelease(join(scratch, "a"), release, "umask 022"),

  async rebuild({ release, scratch }) {
    const second = join(scratch, "second");
    const settings = "umask 002; export TZ=Asia/Seoul LC_ALL=sv_SE.UTF-8";
    await buildRelease(join(scratch, "another folder/sagong"), second, settings);
    assert.deepEqual(sumFiles(second), sumFiles(release));
  },

  package: (artifacts) => checkNpmInstall(artifacts, join(artifacts.release, `${NAME}.tgz`)),

  async git(artifacts) {
    const bare = join(artifacts.scratch, "sagong.git");
    await clone(bare, ["--bare"]);
    await checkNpmInstall(artifacts, `git+file://${bare}`);
  },

  async archive({ release, scratch, commit }) {
    const prefix = join(scratch, "prefix");
    await runOrThrow(["sh", join(release, "install.sh"), "--prefix", prefix]);
    const sbom = join(release, `${NAME}-linux-${process.arch}.cdx.json`);
    checkDependencies(join(prefix, "lib/sagong/current"), sbom, "all");
    const command = [join(prefix, "bin/sagong")] as const;
    await checkProgram({ command, cwd: scratch, env: { HOME: scratch }, isGroup: false }, commit);
  },
};

/** Returns the SHA-256 of each file below the folder. */
export function sumFiles(folder: string): Record<string, string> {
  const sumOf = (path: string): string =>
    createHash("sha256")
      .update(readFileSync(join(folder, path)))
      .digest("hex");
  return Object.fromEntries(listFiles(folder).map((path) => [path, sumOf(path)]));
}

/**
 * Throws unless each library in the folder's `node_modules` has its locked version, and is in the
 * SBOM. In a user's project, npm chooses the indirect libraries, so only the direct ones count.
 */
export function checkDependencies(folder: string, sbom: string, which: "all" | "direct"): void {
  const readJson = (...path: string[]) => JSON.parse(readFileSync(join(...path), "utf8"));
  const { packages } = readJson(repositoryRoot(), "package-lock.json");
  const components: readonly { name: string; version: string }[] = readJson(sbom).components;
  const manifests = listFiles(folder).filter((path) =>
    /node_modules\/(?!sagong\/)(?:@[^/]+\/)?[^/]+\/package\.json$/.test(path),
  );
  assert.ok(manifests.length > 0, `${folder} has no dependencies`);
  for (const path of manifests) {
    const { name, version } = readJson(folder, path);
    if (which === "direct" && !(name in packages[""].dependencies)) continue;
    assert.equal(`${path} ${version}`, `${path} ${packages[dirname(path)]?.version}`);
    const isListed = components.some((one) => one.name === name && one.version === version);
    assert.ok(isListed, `${sbom} lacks ${name} ${version}`);
  }
}

async function buildRelease(cwd: string, out: string, settings: string): Promise<void> {
  await clone(cwd);
  await runOrThrow(
    ["sh", "-c", `${settings}; npm run release -- --out "$0" --node "$1"`, out, findArchiveNode()],
    { cwd },
  );
  const { SHA256SUMS: _, ...sums } = sumFiles(out);
  const checked = await runOrThrow(["sha256sum", "--check", "SHA256SUMS"], { cwd: out });
  assert.deepEqual(checked.match(/^[^:\n]+/gm)?.toSorted(), Object.keys(sums));
}

async function checkNpmInstall(
  { release, scratch, commit }: Artifacts,
  spec: string,
): Promise<void> {
  const cwd = mkdtempSync(join(scratch, "unpacked-"));
  await runOrThrow(["tar", "-xzf", join(release, `${NAME}.tgz`)], { cwd });
  const user = new FreshInstall();
  try {
    await user.install(spec);
    assert.deepEqual(
      sumFiles(join(user.project, "node_modules/sagong")),
      sumFiles(join(cwd, "package")),
    );
    checkDependencies(user.project, join(release, `${NAME}.cdx.json`), "direct");
    // npx would end before the cluster does.
    const command = [join(user.project, "node_modules/.bin/sagong")] as const;
    await checkProgram({ ...user.sagong, command, isGroup: false }, commit);
  } finally {
    user.remove();
  }
}

async function checkProgram(program: SagongProgram, commit: string): Promise<void> {
  const cluster = new LocalCluster(0, ["--container-runtime=process"], program);
  const expectOutput = async (words: readonly string[], text: string): Promise<void> => {
    const output = await runOrThrow([...program.command, ...words], program);
    assert.ok(output.includes(text), `sagong ${words.join(" ")}: expected ${text} in ${output}`);
  };
  const short = commit.slice(0, 9);
  try {
    await startOnFreePorts(cluster);
    await expectOutput(["--version"], `commit ${short}`);
    const status = ["kv", "status", "-w", "json", `--endpoints=${cluster.endpoints.join()}`];
    await expectOutput(status, `"${SAGONG_VERSION}+${short}"`);
    const nodes = ["get", "nodes", `--kubeconfig=${cluster.kubeconfig}`];
    await expectOutput(nodes, `+sagong.${SAGONG_VERSION}.${short}`);
    await runMainJob(cluster);
    assert.equal(await cluster.interrupt(), 0);
  } finally {
    await cluster.stop();
  }
}

/** Clones only the current commit. */
async function clone(folder: string, flags: readonly string[] = []): Promise<void> {
  await runOrThrow(["git", "clone", "--depth=1", ...flags, `file://${repositoryRoot()}`, folder]);
}

function listFiles(folder: string): readonly string[] {
  const paths = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return paths.filter((path) => statSync(join(folder, path)).isFile()).toSorted();
}

async function runOrThrow(
  [program, ...words]: readonly [string, ...string[]],
  options: RunOptions = {},
): Promise<string> {
  const { code, stdout, stderr } = await run(program, words, { ...options, timeoutMs: LIMIT_MS });
  assert.equal(code, 0, `${program} ${words.join(" ")} failed:\n${stdout}${stderr}`);
  return stdout;
}

/**
 * The real clients that the tests use. On a machine without a client, its tests are skipped with a
 * message. In CI they fail.
 */
import { execFile, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { repositoryRoot } from "./repository-root.ts";

const TOOLS = join(repositoryRoot(), ".tools/");
const TIMEOUT_MS = 60_000;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

export type Tool =
  | "age"
  | "age-keygen"
  | "buildah"
  | "chromium"
  | "docker-compose"
  | "etcd"
  | "etcdctl"
  | "fish"
  | "kube-apiserver"
  | "kube-controller-manager"
  | "kube-scheduler"
  | "minio"
  | "newuidmap"
  | "openssl"
  | "pasta"
  | "patroni"
  | "podman"
  | "prometheus"
  | "pebble"
  | "promtool"
  | "script"
  | "skopeo"
  | "slirp4netns"
  | "weed"
  | "wirefilter"
  | "zsh"
  | `helm${"" | "-3"}`
  | `kubectl${"" | "-1.31" | "-1.32" | "-1.33" | "-1.34"}`
  | "wg";

/** JavaScript clients of Kubernetes and etcd, with their modules below `.tools/`. */
const MODULES = {
  "client-node": "client-node/node_modules/@kubernetes/client-node/dist/index.js",
  etcd3: "etcd3/node_modules/etcd3/lib/index.js",
} as const;

/** Path of the module; undefined if it is not installed. Throws in CI, where it must be. */
export function findModule(name: keyof typeof MODULES): string | undefined {
  const path = `${TOOLS}${MODULES[name]}`;
  return existsSync(path) ? path : handleMissingTool(name);
}

/** The commits of the releases, oldest first. Their stored data must open. */
export const RELEASES = ["9b27a4f2", "ade8ad53", "5074c7942", "0dac0e76a", "63f924d5c"] as const;
export const LAST_RELEASE = "63f924d5c";

/** Whether `commit` is the release `first` or a later one. */
export function isSince(first: (typeof RELEASES)[number], commit: string): boolean {
  return RELEASES.slice(RELEASES.indexOf(first)).some((one) => one === commit);
}

/**
 * Program of a released version; undefined if it is not installed. A missing release does not fail
 * CI, because a clone without the full history cannot build it.
 */
export function findRelease(commit: "ade8ad53" | typeof LAST_RELEASE): string | undefined {
  const program = `${TOOLS}released/${commit}/bin/sagong.mjs`;
  if (existsSync(program)) return program;
  console.log(
    `skipped: needs the release ${commit}, which \`npm run tools\` builds from the full history`,
  );
  return undefined;
}

/** Path of the program; undefined if it is not installed. Throws in CI, where it must be. */
export function findTool(tool: Tool): string | undefined {
  const own = `${TOOLS}${tool}`;
  if (existsSync(own)) return own;
  const found = spawnSync("sh", ["-c", `command -v ${tool}`], { encoding: "utf8" });
  if (found.status === 0) return found.stdout.trim();
  return handleMissingTool(tool);
}

function handleMissingTool(tool: string): undefined {
  if (process.env["CI"] === "true") {
    throw new Error(`${tool} is not installed: run node scripts/install-tools.mjs`);
  }
  console.log(`skipped: needs ${tool}`);
}

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  readonly timeoutMs?: number;
  /** Working directory. Default: that of this process. */
  readonly cwd?: string;
}

/** Runs a program to completion. Does not throw for a non-zero exit code. */
export function run(
  program: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<Outcome> {
  return new Promise((resolve) => {
    const child = execFile(
      program,
      args,
      {
        env: { ...process.env, ...options.env },
        cwd: options.cwd,
        timeout: options.timeoutMs ?? TIMEOUT_MS,
        maxBuffer: OUTPUT_BYTES_MAX,
        ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
      },
      (error, stdout, stderr) => {
        const code = child.exitCode ?? (error === null ? 0 : 1);
        resolve({ code, stdout, stderr });
      },
    );
    // A program that does not read its input may end before it gets any.
    child.stdin?.on("error", () => undefined);
    child.stdin?.end(options.input ?? "");
  });
}

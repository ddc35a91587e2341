/**
 * Types the files in `scenarios` into a shell. `npm run verify -- repetitions` does so with each
 * supported version of kubectl.
 */
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { REPEATS_ALL } from "../support/repetitions.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { isAsExpected, parseScenario } from "../support/scenario.ts";
import { findTool, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const FOLDER = join(repositoryRoot(), "test/kubernetes/scenarios");
const LIMIT_MS = 60_000;
/** Command that prints the node's event if the node cannot enforce container limits. */
const UNLIMITED =
  "kubectl get events --all-namespaces --field-selector=reason=LimitsNotEnforced --output=name";
const NO_GROUPS = "this machine lets us make no control groups";
const NO_NAMES = "pods ask the cluster's DNS where the node is root's";
const CLIENTS = [
  "kubectl-1.31",
  "kubectl-1.32",
  "kubectl-1.33",
  "kubectl-1.34",
  "kubectl",
] as const;
const found = CLIENTS.flatMap((name) => {
  const path = findTool(name);
  return path === undefined ? [] : [[name, path] as const];
});

/** The scenario files in which kubectl versions differ most. */
const FOR_OLDEST: ReadonlySet<string> = new Set(["kubectl/apply.txt", "kubectl/objects.txt"]);

/**
 * The newest kubectl runs all files, and the oldest runs `FOR_OLDEST`. With all repetitions, each
 * version runs all files about kubectl.
 */
function filesFor(name: string): readonly string[] {
  const isTyped = (path: string): boolean =>
    name === found.at(-1)?.[0] ||
    (name === found[0]?.[0] && FOR_OLDEST.has(path)) ||
    (REPEATS_ALL && path.startsWith("kubectl/"));
  return readdirSync(FOLDER, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".txt") && isTyped(path))
    .toSorted();
}

describe.skipIf(found.length === 0)("scenarios", () => {
  const cluster = new LocalCluster(5_000, ["--single", "--members=1", "--nodes=2"]);
  const root = mkdtempSync(join(tmpdir(), "sagong-scenarios-"));

  beforeAll(() => cluster.start());
  afterAll(async () => {
    await cluster.stop();
    removeTreeSync(root);
  });

  describe.each(found.filter(([name]) => filesFor(name).length > 0))("%s", (name, path) => {
    it.concurrent.for(filesFor(name))("%s", async (file, { skip }) => {
      const shell = await openShell(`${basename(file, ".txt")}-${name.replaceAll(".", "-")}`, path);
      if (file === "import.txt" && process.getuid?.() !== 0) skip(NO_NAMES);
      if (file === "limits.txt" && (await shell(UNLIMITED)).stdout !== "") skip(NO_GROUPS);
      for (const step of parseScenario(readFileSync(join(FOLDER, file), "utf8"))) {
        const attempt = async (): Promise<void> => {
          const { code, stdout } = await shell(step.command);
          const { expected, exitCode } = step;
          const shown = isAsExpected(stdout, expected) ? expected : stdout.trimEnd();
          // The result is a single text, because the one-line failure report shows its beginning.
          const describeStep = (text: string, exit: number): string =>
            `${file}:${step.line}: ${step.command}\n${text}\n[exit ${exit}]`;
          expect(describeStep(shown, code)).toBe(describeStep(expected, exitCode));
        };
        await (step.isRepeated ? retryUntil(step.command, LIMIT_MS, attempt) : attempt());
      }
    });
  });

  /** Opens a shell with its own namespace and folder. `kubectl` is the program at `path`. */
  async function openShell(
    namespace: string,
    path: string,
  ): Promise<(command: string) => Promise<{ readonly code: number; readonly stdout: string }>> {
    const home = join(root, namespace);
    mkdirSync(home);
    symlinkSync(path, join(home, "kubectl"));
    symlinkSync(join(repositoryRoot(), "packages/cli/bin/sagong.mjs"), join(home, "sagong"));
    const kubeconfig = join(home, "kubeconfig");
    copyFileSync(cluster.kubeconfig, kubeconfig);
    const env = { HOME: home, KUBECONFIG: kubeconfig, PATH: `${home}:${process.env["PATH"]}` };
    const shell = (command: string): ReturnType<typeof run> =>
      run("sh", ["-c", `exec 2>&1\n${command}`], { env, cwd: home });
    await shell(`kubectl create namespace ${namespace}`);
    await shell(`kubectl config set-context --current --namespace=${namespace}`);
    return shell;
  }
});

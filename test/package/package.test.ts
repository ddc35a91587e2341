/**
 * The package `sagong` for a user without a clone: its content, and a deployment that runs from an
 * empty folder. The package leaves no files elsewhere. `npm run verify -- artifacts` also installs it
 * from a git URL.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { checkDependencies } from "./support/artifact-checks.ts";
import { loadedBytes } from "./support/loaded-bytes.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { connectAgent } from "../support/mcp-agent.ts";
import { AS_OLD_NODE } from "../support/old-node.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { addHostFiles, LIBRARIES, runSpec, SEED } from "./support/host-specs.ts";
import { pack, type PackResult } from "./support/pack.ts";
import { FreshInstall } from "./support/stranger.ts";
import { findTool, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const root = repositoryRoot();
const PORT_OFFSET = 1_000;
/** Shipped files: the program, its chunks, the console, data, install scripts, types, protos, licences. */
const SHIPPED =
  /^(?:package\.json|README\.md|LICENSE|proto\/.+\.proto|bin\/(?:sagong|check-node)\.mjs|dist\/(?:[a-z-]+\.c?js|console\.(?:css|html)|icon\.svg|(?:install|sagong)\.sh|container-monitor\.pl|chunks\/[a-z0-9-]+\.js|timeline\/[a-z-]+\.(?:js|css)|types\/(?:.+\.d\.ts|package\.json)|(?:gateway-1|kubernetes|snapshot-1)\.json|sbom\.cdx\.json|LICENCES\.txt))$/;
/** Catches files and libraries that get into the package by accident. It has about 3.9 MB. */
const PACKED_BYTES_MAX = 4_000_000;

const folder = mkdtempSync(join(tmpdir(), "sagong-package-"));
let packed: PackResult;

beforeAll(async () => {
  packed = await pack(folder);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("npm pack", () => {
  it("contains only the runtime code, its types and licences", () => {
    const { files, size, unpackedSize } = packed;
    for (const { path, size: bytes } of files) console.log(`${String(bytes).padStart(8)} ${path}`);
    console.log(`${files.length} files, ${unpackedSize} bytes, ${size} packed`);
    expect(files.map(({ path }) => path).filter((path) => !SHIPPED.test(path))).toEqual([]);
    expect(size).toBeLessThan(PACKED_BYTES_MAX);
  });

  // The limits are a fifth above the measured sizes. The rules of all kinds alone add 300 kB.
  it.each([
    ["get", 680],
    ["kv", 820],
    ["completion", 930],
    ["why", 1_500],
  ])("sagong %s loads less than %i kB of code", (command, kilobytes) => {
    expect(loadedBytes(join(root, "dist"), command)).toBeLessThan(kilobytes * 1_000);
  });

  it("contains nothing of the simulator", () => {
    const simulator =
      /^\/\/ packages\/robustness\/src\/(?:world|disk|member|faults|mutants|simulation|rollout)\/.*/gm;
    const chunks = join(root, "dist/chunks");
    const code = readdirSync(chunks)
      .map((name) => readFileSync(join(chunks, name), "utf8"))
      .join("\n");
    expect(code).toContain("// packages/robustness/src/check/");
    expect(code.match(simulator)).toBeNull();
  });

  it("imports no module of Node that a test can mock, or whose lazy exports slow a start down", () => {
    const read = (name: string): string => readFileSync(join(root, "dist/chunks", name), "utf8");
    const eager = /^import .*"node:(?:https?|net|tls|timers\/promises)";$/m;
    expect(listChunks().filter((name) => eager.test(read(name)))).toEqual([]);
  });

  it("has chunks that all load", async () => {
    const script = "for (const name of process.argv.slice(1)) await import(`./${name}`)";
    const args = ["--input-type=module", "--eval", script, ...listChunks()];
    expect(listChunks().length).toBeGreaterThan(100);
    const result = await run(process.execPath, args, { cwd: join(root, "dist/chunks") });
    expect(result).toMatchObject({ code: 0, stderr: "" });
  });

  it.each(["index.js", "client.js", "testing.cjs", "operator.js"])(
    "%s warns of an old Node, and of no other",
    async (entry) => {
      const load = (...flags: string[]) =>
        run(process.execPath, [...flags, join(root, "dist", entry)]);
      const warning = expect.stringContaining("Sagong needs Node 26 or later");
      expect(await load(...AS_OLD_NODE)).toMatchObject({ code: 0, stderr: warning });
      expect(await load()).toMatchObject({ code: 0, stderr: "" });
    },
  );

  it("contains no code of build or test libraries", () => {
    const text = readFileSync(join(root, "dist/LICENCES.txt"), "utf8");
    const inside = [...text.matchAll(/^(\S+) \d+\.\d+\.\d+$/gm)].map(([, name = ""]) => name);
    expect(inside).toEqual(expect.arrayContaining(["yaml", "ajv", "@dagrejs/graphlib"]));
    expect(text).toContain("Copyright (c) Microsoft"); // Only a comment of xterm has this line.
    const { devDependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
    expect(inside.filter((name) => name in devDependencies)).toEqual([]);
  });
});

describe.skipIf(findTool("kubectl") === undefined)("npm install sagong", () => {
  it("from a tarball: runs a deployment, and its types pass a strict compiler", async () => {
    const user = new FreshInstall();
    try {
      await user.install(join(folder, packed.filename));
      checkDependencies(user.project, join(root, "dist/sbom.cdx.json"), "direct");
      const require = createRequire(join(user.project, "package.json"));
      const services = readFileSync(require.resolve("sagong/proto/etcdserverpb/rpc.proto"), "utf8");
      expect(services).toContain("service KV");
      await runDeployment(user);
      await compile(user);
    } finally {
      user.remove();
    }
  });
});

// test/package/host-projects.test.ts has the slower cases.
describe("a project without install scripts and native add-ons", () => {
  const user = new FreshInstall();
  beforeAll(async () => {
    await user.install("--ignore-scripts", join(folder, packed.filename), LIBRARIES.nock);
    await user.shell("find node_modules -name '*.node' -delete");
    addHostFiles(user);
  });
  afterAll(() => user.remove());

  it("vitest: fakes of everything, and nock, do not reach a cluster", async () => {
    await runSpec(user, "vitest", { seeds: [0], mocks: ["nock"] });
  });

  it("node:test with CommonJS: fakes that the seed draws do not reach a cluster", async () => {
    await runSpec(user, "node:test", { seeds: [SEED], mocks: [] });
  });

  it("a cluster outlives the script that started its program", async () => {
    expect(await user.shell("sh background.sh")).toBe("answers\n");
  });
});

/** Omits the programs of worker threads, which cannot run in the main thread. */
function listChunks(): readonly string[] {
  return readdirSync(join(root, "dist/chunks")).filter(
    (name) => !/^\w+-worker-\w+\.js$/.test(name),
  );
}

async function runDeployment(user: FreshInstall): Promise<void> {
  const cluster = new LocalCluster(
    PORT_OFFSET,
    ["--single", "--container-runtime=process"],
    user.sagong,
  );
  try {
    await cluster.start();
    const manifest = join(root, "test/support/web.yaml");
    expect((await cluster.kubectl(["apply", "-f", manifest])).stderr).toBe("");
    const address = await retryUntil("a pod is ready", 60_000, async () => {
      const path = "jsonpath={.items[?(@.status.containerStatuses[0].ready==true)].status.podIP}";
      const { stdout } = await cluster.kubectl(["get", "pods", "-o", path]);
      expect(stdout).not.toBe("");
      return stdout.split(" ")[0];
    });
    const answer = await run("curl", ["-sS", `http://${address}:8080/`]);
    expect(answer).toMatchObject({ stdout: expect.stringMatching(/^hello from web-/), stderr: "" });
    const agent = await connectAgent(["--kubeconfig", cluster.kubeconfig], user.sagong);
    const plan = agent.call("plan", {
      manifests: readFileSync(manifest, "utf8").replace("replicas: 3", "replicas: 2"),
    });
    expect(await plan.finally(agent.close)).toMatchObject({
      workloads: [{ wanted: { after: 2 } }],
    });
    const waitForProcessesToEnd = (): Promise<void> =>
      retryUntil("every process has ended", 30_000, async () =>
        expect(cluster.leftovers()).toEqual([]),
      );
    await cluster.interrupt(); // npx ends immediately, before the cluster.
    await waitForProcessesToEnd();
    await cluster.start();
    process.kill(cluster.pid, "SIGKILL"); // Kills only npx. The shell below it stays.
    await waitForProcessesToEnd();
    expect(user.leftovers()).toEqual([]);
  } finally {
    await cluster.stop();
  }
}

/**
 * Compiles every entry with both module resolution modes. Also compiles for an older target. That
 * run omits Node's types, because they would add declarations that the target lacks.
 */
async function compile(user: FreshInstall): Promise<void> {
  const source = ["sagong", "sagong/client", "sagong/operator", "sagong/testing"]
    .map((entry, i) => `export * as entry${i} from "${entry}";\n`)
    .join("");
  writeFileSync(join(user.project, "entries.ts"), source);
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  for (const module of [["NodeNext"], ["ESNext", "--moduleResolution", "Bundler"]]) {
    const types = ["--types", "node", "--typeRoots", join(root, "node_modules/@types")];
    const args = [tsc, "--strict", "--noEmit", "--module", ...module, ...types, "entries.ts"];
    expect((await user.run(process.execPath, args)).stdout).toBe("");
  }
  writeFileSync(join(user.project, "entries.cts"), source);
  const required = [tsc, "--strict", "--noEmit", "--module", "Node16", "entries.cts"];
  expect((await user.run(process.execPath, required)).stdout).toBe("");
  const plain = [tsc, "--strict", "--noEmit", "--module", "NodeNext", "--target", "ES2022"];
  expect((await user.run(process.execPath, [...plain, "entries.ts"])).stdout).toBe("");
}

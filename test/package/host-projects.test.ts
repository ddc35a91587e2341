/**
 * The packed package in other people's projects: test runners with their fakes, package managers,
 * compilers and a bundler. Also the archive for machines without Node.
 * package.test.ts has the quick cases.
 */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SAGONG_VERSION } from "@sagong/base";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { findArchiveNode } from "../support/archive-node.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { run } from "../support/tools.ts";
import { BareRoot, hasBareRoots } from "./support/bare-root.ts";
import { addHostFiles, copyHostFiles, LIBRARIES, runSpec, SEED } from "./support/host-specs.ts";
import { pack, PACK_LIMIT_MS } from "./support/pack.ts";
import { runExample, RUNNERS } from "./support/runner-examples.ts";
import { FreshInstall } from "./support/stranger.ts";

/** Each comes from its makers' npm package. */
const TOOLS = [
  "npm@12.2.3",
  "pnpm@12.31.0",
  "@yarnpkg/cli-dist@4.19.0",
  "esbuild@0.28.2",
  "typescript@5.9.3",
  "@types/node@26",
];

const folder = mkdtempSync(join(tmpdir(), "sagong-hosts-"));
const user = new FreshInstall();
let tarball: string;

beforeAll(async () => {
  tarball = join(folder, (await pack(folder)).filename);
  await user.install(tarball, ...Object.values(LIBRARIES), ...TOOLS);
  addHostFiles(user);
});
afterAll(() => {
  user.remove();
  rmSync(folder, { recursive: true, force: true });
});

describe("test runners", () => {
  it.each(RUNNERS)("the guide's $file passes, and leaves nothing behind", async (runner) => {
    expect(await runExample(user, runner)).toMatch(runner.passed);
    // Files of Jest do not count.
    expect(user.leftovers().filter((name) => name.startsWith("sagong"))).toEqual([]);
  });

  // Jest without ES modules cannot load nock 15 or msw.
  it.each([
    ["vitest", "msw"],
    ["vitest", "nock14"],
    ["vitest in threads", "msw2"],
    ["jest", "nock13"],
    ["jest", "nock14"],
    ["jest with ES modules", "nock"],
    ["node:test", "nock"],
    ["node:test", "msw2"],
  ] as const)("fakes of %s, and %s, do not reach a cluster", (runner, mock) =>
    runSpec(user, runner, { seeds: [0, SEED], mocks: [mock] }),
  );

  it("a warning names mock.timers if they were enabled before the import", async () => {
    const script = 'require("node:test").mock.timers.enable(); require("sagong/testing")';
    expect(await user.shell(`node --eval '${script}'`)).toContain("Import Sagong before");
  });
});

// No case runs install scripts: npm 12 and Yarn skip them by default.
it.each([
  ["npm 12", "npm install", "node"],
  ["pnpm", "pnpm add --ignore-scripts", "node"],
  [
    "Yarn with Plug'n'Play",
    'YARN_NPM_REGISTRY_SERVER="$(npm config get registry)" yarn add',
    "yarn node",
  ],
])("installed by %s, a cluster runs a pod, and a store keeps its data", async (_, add, node) => {
  const other = new FreshInstall();
  onTestFinished(() => other.remove());
  copyHostFiles(other.project);
  const tools = `PATH="${user.project}/node_modules/.bin:$PATH";`;
  await other.shell(`${tools} cp ${tarball} package.tgz && ${add} ./package.tgz`);
  expect(await other.shell(`${tools} ${node} program.mjs disk`)).toBe("up\nkept\n");
});

it.each(["cjs", "esm"])("sagong/client works in a bundle of esbuild as %s", async (format) => {
  const bundle = join(folder, format === "cjs" ? "app.cjs" : "app.mjs");
  const flags = `--bundle --platform=node --format=${format} --log-level=warning`;
  expect(await user.shell(`npx esbuild app.mjs ${flags} --outfile=${bundle}`)).toBe("");
  expect(await user.shell(`node app-driver.mjs node ${bundle}`)).toBe("c\n");
});

it("TypeScript 5 with module commonjs has the types of all entries, and its output runs", async () => {
  const entries = ["sagong", "sagong/client", "sagong/operator", "sagong/testing"];
  const lines = [
    ...entries.map((entry, i) => `import * as entry${i} from "${entry}";`),
    "const names: string[] = [entry0.startStore, entry1.connectStore, entry2.kind, entry3.startCluster].map(({ name }) => name);",
    "console.log(names.join());",
  ];
  writeFileSync(join(user.project, "typed.cts"), lines.join("\n"));
  await user.shell("npx tsc --strict --target es2022 --module commonjs --types node typed.cts");
  expect(await user.shell("node typed.cjs")).toBe("startStore,connectStore,kind,startCluster\n");
});

describe.skipIf(!hasBareRoots())("npm run release", () => {
  it("produces an archive that runs a cluster on a machine without Node", async () => {
    const machine = new BareRoot(join(folder, "bare"));
    const out = join(machine.folder, "release");
    const script = join(repositoryRoot(), "scripts/build/release.mjs");
    const made = await run(
      process.execPath,
      [script, "--no-build", "--no-image", "--node", findArchiveNode(), "--out", out],
      {
        timeoutMs: PACK_LIMIT_MS,
      },
    );
    expect(made).toMatchObject({ code: 0, stderr: "" });
    expect(readdirSync(out).toSorted()).toEqual([
      "SHA256SUMS",
      "install.sh",
      `sagong-${SAGONG_VERSION}-linux-${process.arch}.cdx.json`,
      `sagong-${SAGONG_VERSION}-linux-${process.arch}.tar.gz`,
      `sagong-${SAGONG_VERSION}.cdx.json`,
      `sagong-${SAGONG_VERSION}.tgz`,
    ]);
    const { code, stdout, stderr } = await machine.run(
      `sh /release/install.sh
      cd /usr/local/lib/sagong/current
      ls LICENSE NODE-LICENSE dist/LICENCES.txt node_modules/classic-level/LICENSE
      ./node -e 'require("bcrypt")'
      cd /tmp
      ln -s /usr/local/bin/sagong etcd && ./etcd --version | grep -q '^etcd Version'
      sagong start --detach --single --members 1 --container-runtime process --network host
      sagong kv put a b
      sagong get nodes
      ps -o args
      sagong stop
      sh /usr/local/lib/sagong/current/install.sh --remove
      find /usr/local -name '*sagong*' | wc -l`,
      PACK_LIMIT_MS,
    );
    expect(code === 0 ? "" : stdout + stderr).toBe("");
    expect(stdout).toMatch(/OK\n.*\nnode-1 +Ready/);
    // Services and restarted components use these paths, which stay valid across versions.
    const current = "/usr/local/lib/sagong/current";
    expect(stdout).toContain(`${current}/node ${current}/bin/sagong.mjs start --single`);
    expect(stdout).toMatch(/Removed Sagong from \/usr\/local\..*\n0\n$/);
  });
});

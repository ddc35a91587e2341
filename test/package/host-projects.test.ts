/**
 * The packed package in other people's projects: test runners with their fakes, package managers,
 * compilers and a bundler. package.test.ts has the quick cases.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { addHostFiles, copyHostFiles, LIBRARIES, runSpec, SEED } from "./support/host-specs.ts";
import { pack } from "./support/pack.ts";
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

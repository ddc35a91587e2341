/**
 * Runs the examples of the pages under `docs/` as programs. Every `ts` block that imports `sagong`
 * is an example. It is compiled like in a user's strict project, and run. Its output must match the
 * comments after its `console.log(…)`:
 *
 *     console.log(await store.get("greeting")); // hello
 *
 * The example must end by itself and leave nothing in the folder for temporary files. An example
 * that begins with the name of a file, as in `// site.ts`, can be imported by others.
 */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { writeDeclarations } from "../../../scripts/build/bundle/write-declarations.mjs";
import { repositoryRoot } from "../../support/repository-root.ts";
import { run } from "../../support/tools.ts";

export interface DocExample {
  /**
   * Page and line, for example `develop-embedding-12`. This is also the file name, so that compiler
   * errors contain it.
   */
  readonly name: string;
  readonly code: string;
  /** Expected lines of output from the comments. */
  readonly prints: readonly string[];
}

export interface ExampleOutcome {
  readonly code: number;
  readonly stderr: string;
  readonly prints: readonly string[];
  /** Files of Sagong that are left in the folder for temporary files. */
  readonly leftovers: readonly string[];
}

const root = repositoryRoot();
/** Long enough for a busy machine. */
const EXAMPLE_LIMIT_MS = 90_000;
const FENCED = /^```ts\n([\s\S]*?)^```$/gm;
const NAMED = /^\/\/ ([a-z-]+)(?:\.test)?\.ts\n/;
const PROMISED = /console\.log\(.*\); \/\/ (.*)$/gm;

export function docExamples(): readonly DocExample[] {
  return readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".md"))
    .flatMap((file) => examplesOf(file.slice(0, -".md".length)));
}

function examplesOf(page: string): readonly DocExample[] {
  const text = readFileSync(join(root, `docs/${page}.md`), "utf8");
  return [...text.matchAll(FENCED)]
    .filter(([, code = ""]) => /from "sagong(?:\/[a-z]+)?"/.test(code))
    .map(({ 1: code = "", index }) => ({
      name:
        NAMED.exec(code)?.[1] ??
        `${page.replaceAll("/", "-")}-${text.slice(0, index).split("\n").length}`,
      code,
      prints: [...code.matchAll(PROMISED)].map(([, line = ""]) => line),
    }));
}

/** A user's project in its own folder, with the examples as source files. */
export class ExampleProject {
  readonly #folder: string = mkdtempSync(join(tmpdir(), "sagong-examples-"));

  constructor(examples: readonly DocExample[]) {
    for (const folder of ["src", "work", "tmp", "node_modules", "node_modules/sagong"])
      mkdirSync(join(this.#folder, folder));
    const modules = {
      "sagong/dist": "node_modules/.cache/sagong",
      "@types": "node_modules/@types",
      vitest: "node_modules/vitest",
    };
    for (const [name, target] of Object.entries(modules)) {
      symlinkSync(join(root, target), join(this.#folder, "node_modules", name));
    }
    this.#write("node_modules/sagong/package.json", JSON.stringify(workspaceManifest()));
    this.#write("package.json", JSON.stringify({ type: "module" }));
    this.#write("tsconfig.json", JSON.stringify({ compilerOptions: COMPILER_OPTIONS }));
    // vitest loads an installed package as it is, but would transform each module of a linked one.
    // The default timeout of a test, 5 s, is too short for a cluster on a busy machine.
    this.#write(
      "vitest.config.js",
      "export default { resolve: { preserveSymlinks: true }, test: { testTimeout: 30_000, hookTimeout: 30_000 } };",
    );
    for (const { name, code } of examples) this.#write(`src/${fileOf(name, code)}.ts`, code);
  }

  /** Compiles the examples. Rejects with the output of the compiler. */
  async compile(): Promise<void> {
    writeDeclarations(join(this.#folder, "node_modules/sagong/types"));
    const tsc = join(root, "node_modules/typescript/bin/tsc");
    const { code, stdout } = await run(process.execPath, [tsc, "--project", this.#folder]);
    if (code !== 0) throw new Error(`The examples do not compile:\n${stdout}`);
  }

  async run({ name, code }: DocExample): Promise<ExampleOutcome> {
    const file = join(this.#folder, "built", `${fileOf(name, code)}.js`);
    const vitest = join(root, "node_modules/vitest/vitest.mjs");
    const args = isVitest(code) ? [vitest, "run", "--root", this.#folder, file] : [file];
    const tmp = join(this.#folder, "tmp");
    const outcome = await run(process.execPath, args, {
      cwd: join(this.#folder, "work"),
      // On a busy machine, a waiting example would print what it is waiting for.
      env: { TMPDIR: tmp, NODE_OPTIONS: "--disable-warning=SagongWarning" },
      timeoutMs: EXAMPLE_LIMIT_MS,
    });
    return {
      code: outcome.code,
      stderr: outcome.stderr,
      // The output of vitest does not belong to the example.
      prints: isVitest(code) ? [] : outcome.stdout.split("\n").slice(0, -1),
      // Files of a test runner do not count.
      leftovers: readdirSync(tmp).filter((name) => name.startsWith("sagong")),
    };
  }

  remove(): void {
    removeTreeSync(this.#folder);
  }

  #write(path: string, text: string): void {
    writeFileSync(join(this.#folder, path), text);
  }
}

/**
 * Returns a manifest with the published package's entries. The entries point to the clone's bundle
 * and types.
 */
function workspaceManifest(): object {
  const manifest: { exports: Record<string, { types: string; default: string }> } = JSON.parse(
    readFileSync(join(root, "package.json"), "utf8"),
  );
  const entries = Object.entries(manifest.exports)
    .filter(([, target]) => typeof target !== "string")
    .map(([entry, { types, ...code }]) => [
      entry,
      { types: types.replace("./dist/", "./"), ...code },
    ]);
  return { name: "sagong", type: "module", exports: Object.fromEntries(entries) };
}

const COMPILER_OPTIONS = {
  target: "ES2025",
  lib: ["ES2025", "ESNext.Disposable"],
  module: "NodeNext",
  strict: true,
  types: ["node"],
  rewriteRelativeImportExtensions: true,
  rootDir: "src",
  outDir: "built",
  // The types of vitest need DOM globals. test/package/package.test.ts checks Sagong's types without this
  // option.
  skipLibCheck: true,
};

const isVitest = (code: string): boolean => code.includes('from "vitest"');
const fileOf = (name: string, code: string): string => (isVitest(code) ? `${name}.test` : name);

import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setImmediate as nextTurn, setTimeout as pause } from "node:timers/promises";
import { realClock } from "@sagong/base/real";
import * as fc from "fast-check";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { syncPaths } from "./sync-paths.ts";
import { watchPath } from "./watch-path.ts";

let dir = "";
beforeEach(() => {
  dir = realpathSync(mkdtempSync(join(tmpdir(), "sagong-sync-")));
  onTestFinished(() => rmSync(dir, { recursive: true }));
});

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

function describeTree(root: string, below = ""): readonly string[] {
  return readdirSync(join(root, below), { withFileTypes: true }).flatMap((entry) => {
    const [name, path] = [join(below, entry.name), join(root, below, entry.name)];
    if (entry.isDirectory()) return [`${name}/`, ...describeTree(root, name)];
    if (entry.isSymbolicLink()) return [`${name} -> ${readlinkSync(path)}`];
    return [`${name} ${statSync(path).mode.toString(8)} ${readFileSync(path, "utf8")}`];
  });
}

const CHANGES = {
  write: (path: string, _other: string, text: string) => write(path, text),
  save: (path: string, _other: string, text: string) => {
    write(`${path}.new`, text);
    renameSync(`${path}.new`, path);
  },
  remove: (path: string) => rmSync(path, { recursive: true }),
  rename: (path: string, other: string) => renameSync(path, other),
  chmod: (path: string) => chmodSync(path, 0o755),
  toFile: (path: string, _other: string, text: string) => {
    rmSync(path, { recursive: true, force: true });
    write(path, text);
  },
  toFolder: (path: string, _other: string, text: string) => {
    rmSync(path, { recursive: true, force: true });
    write(join(path, "b"), text);
  },
  link: (path: string, other: string) => symlinkSync(other, path),
  newRoot: (_path: string, _other: string, text: string, root: string) => {
    rmSync(root, { recursive: true });
    write(join(root, "a/b"), text);
  },
} as const;

const somePath = fc.constantFrom("a", "b", "a/a", "a/b", "b/a", "a/a/b", "..c");
const someChange = fc.record({
  kind: fc.constantFrom(...(Object.keys(CHANGES) as (keyof typeof CHANGES)[])),
  path: somePath,
  other: somePath,
  // The pauses are part of the input: they decide which changes are reported together.
  pauseMs: fc.constantFrom(-1, -1, 0, 5, 20),
});
type Burst = readonly (typeof someChange extends fc.Arbitrary<infer T> ? T : never)[];

async function checkBurst(burst: Burst): Promise<void> {
  const base = mkdtempSync(join(dir, "run-"));
  const [root, copy] = [join(base, "src"), join(base, "copy")];
  for (const folder of [root, copy]) write(join(folder, "a/b"), "first");
  const { ino } = statSync(copy);
  const errors: string[] = [];
  const staged = [{ target: "/app", source: copy }];
  const end = watchPath(root, {
    clock: realClock(),
    isIgnored: () => false,
    onError: (sentence) => errors.push(sentence),
    onChange: (paths) =>
      errors.push(...syncPaths({ path: root, target: "/app" }, staged, paths).errors),
  });
  try {
    for (const [at, { kind, path, other, pauseMs }] of burst.entries()) {
      try {
        CHANGES[kind](join(root, path), join(root, other), String(at), root);
      } catch (error) {
        // The change does not fit the present files, such as a write below a file.
        if (!(error instanceof Error && "syscall" in error)) throw error;
      }
      if (pauseMs >= 0) await (pauseMs === 0 ? nextTurn() : pause(pauseMs));
    }
    await expect.poll(() => describeTree(copy), { interval: 20 }).toEqual(describeTree(root));
    expect({ errors, ino: statSync(copy).ino }).toEqual({ errors: [], ino });
  } finally {
    end();
  }
}

it("keeps the copy equal to its source after random bursts of changes", async () => {
  const bursts = await fc.sample(
    fc.array(someChange, { minLength: 4, maxLength: 16, size: "max" }),
    { numRuns: 75 },
  );
  // The bursts run side by side, because they mostly wait.
  const results = await Promise.allSettled(bursts.map(checkBurst));
  const failed = results.flatMap((result, at) =>
    result.status === "rejected" ? [{ burst: bursts[at], error: result.reason as unknown }] : [],
  );
  expect(failed).toEqual([]);
});

it("requests a new mount if a synced folder becomes a file, or a file becomes a folder", () => {
  write(join(dir, "file"), "1");
  write(join(dir, "folder/a"), "2");
  const sync = (path: string, source: string) =>
    syncPaths({ path: join(dir, path), target: "/x" }, [{ target: "/x", source }], [""]);
  expect(sync("file", join(dir, "folder"))).toEqual({ needsNewMount: true, errors: [] });
  expect(sync("folder", join(dir, "file"))).toEqual({ needsNewMount: true, errors: [] });
  // An editor removes a file for a moment.
  expect(sync("missing", join(dir, "file"))).toEqual({ needsNewMount: false, errors: [] });
  expect(describeTree(dir)).toHaveLength(3);
});

it("does not follow a symbolic link in the copy when it writes or removes files", () => {
  write(join(dir, "src/lib/new"), "new");
  write(join(dir, "outside/old"), "old");
  mkdirSync(join(dir, "copy"));
  symlinkSync(join(dir, "outside"), join(dir, "copy/lib"));
  const staged = [{ target: "/app", source: join(dir, "copy") }];
  syncPaths({ path: join(dir, "src"), target: "/app" }, staged, ["lib/old", "lib/new"]);
  expect(readdirSync(join(dir, "outside"))).toEqual(["old"]);
  expect(existsSync(join(dir, "copy/lib/new"))).toBe(true);
});

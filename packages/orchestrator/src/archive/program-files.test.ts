import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { programFiles } from "./program-files.ts";

/** Returns the source paths that are copied from an installation of `app` with these files. */
function copiedPaths(
  files: Readonly<Record<string, object>>,
  arch?: string,
): Record<string, string> {
  const dir = realpathSync(mkdtempSync(join(tmpdir(), "sagong-program-")));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const [path, content] of Object.entries({ "app/dist/main.js": {}, ...files })) {
    mkdirSync(dirname(join(dir, path)), { recursive: true });
    writeFileSync(join(dir, path), JSON.stringify(content));
  }
  const found = programFiles({ packageDir: `${dir}/app`, codeDir: `${dir}/app/dist`, arch });
  return Object.fromEntries([...found].map(([path, source]) => [path, relative(dir, source)]));
}

describe("programFiles()", () => {
  it("uses the Linux addons from an installation on macOS", () => {
    const copy = copiedPaths(
      {
        "app/package.json": { dependencies: { level: "1" } },
        "app/dist/compile-cache/v26/0a1b2c3d": {},
        "node_modules/level/package.json": { optionalDependencies: { mac: "1", absent: "1" } },
        "node_modules/level/build/Release/level.node": {},
        "node_modules/level/prebuilds/darwin-x64+arm64/level.node": {},
        "node_modules/level/prebuilds/linux-arm64/level.node": {},
        "node_modules/level/prebuilds/linux-x64/level.node": {},
        "node_modules/mac/package.json": { os: ["darwin"] },
        "node_modules/of-the-user/package.json": {},
      },
      "arm64",
    );
    expect(Object.keys(copy)).toEqual([
      "package.json",
      "dist/main.js",
      "node_modules/level/package.json",
      "node_modules/level/prebuilds/linux-arm64/level.node",
    ]);
  });

  it("gives each package its own version of a dependency", () => {
    const copy = copiedPaths({
      "app/package.json": { dependencies: { a: "1", b: "1" } },
      "node_modules/a/package.json": { dependencies: { b: "2" } },
      "node_modules/a/node_modules/b/package.json": { dependencies: { a: "1" } },
      "app/node_modules/b/package.json": {},
    });
    expect(copy).toMatchObject({
      "node_modules/b/package.json": "app/node_modules/b/package.json",
      "node_modules/a/node_modules/b/package.json": "node_modules/a/node_modules/b/package.json",
    });
  });

  it("names a dependency that is not installed", () => {
    const files = { "app/package.json": { dependencies: { "not-installed": "1" } } };
    expect(() => copiedPaths(files)).toThrow("Cannot find the package not-installed");
  });
});

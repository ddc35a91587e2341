import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { diskFiles } from "../disk-files.ts";
import { withoutCredentials } from "./without-credentials.ts";

const { signal } = new AbortController();

function projectWith(...names: readonly string[]): { folder: string; copy: string } {
  const root = mkdtempSync(join(tmpdir(), "sagong-context-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const folder = join(root, "shop");
  for (const name of ["index.html", ...names]) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), "", { mode: 0o700 });
  }
  return { folder, copy: join(root, "copy") };
}

it.each([".sagong-deploy", ".sagong", "apps/web/.sagong", "data"])(
  "withoutCredentials() copies a context with %s, unless the builder ignores all of that folder",
  async (name) => {
    const { folder, copy } = projectWith(`${name}/key`);
    const options = { copy, signal, dataDir: join(folder, "data") };
    expect(await withoutCredentials(folder, { ...options, enforced: [name] })).toBe(folder);
    const ignored = [name, "!**/key"];
    expect(await withoutCredentials(folder, { ...options, ignored, enforced: ignored })).toBe(copy);
    expect(readdirSync(copy, { recursive: true })).not.toContain(name);
  },
);

it("withoutCredentials() keeps modes, times and links, and omits ignored files", async () => {
  const { folder, copy } = projectWith(".sagong/key", "logs/old", "logs/keep");
  symlinkSync(".sagong/key", join(folder, "link"));
  utimesSync(join(folder, "index.html"), 1, 1);
  await withoutCredentials(folder, { copy, signal, ignored: ["logs", "!logs/keep"] });
  expect(statSync(join(copy, "index.html"))).toMatchObject({ mode: 0o100700, mtimeMs: 1_000 });
  expect(readlinkSync(join(copy, "link"))).toBe(".sagong/key");
  expect(readdirSync(join(copy, "logs"))).toEqual(["keep"]);
});

it("the copy of a mounted folder lacks the access to servers and the keys of the cluster", () => {
  const { folder } = projectWith(".sagong-deploy/kubeconfig", ".sagong/pki/ca.key");
  expect(diskFiles(undefined).namesIn(folder)).toEqual(["index.html"]);
});

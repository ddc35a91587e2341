import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, it, onTestFinished } from "vitest";
import { chooseArchives } from "./server-archive.ts";

it("chooseArchives() finds the archive for each processor, and names what a folder lacks", async () => {
  const archive = mkdtempSync(`${tmpdir()}/sagong-archives-`);
  onTestFinished(() => rmSync(archive, { recursive: true }));
  const add = (...names: readonly string[]): void =>
    names.forEach((name) => writeFileSync(`${archive}/${name}`, ""));
  expect(() => chooseArchives({ archive })).toThrow("expected sagong-VERSION-linux-ARCH.tar.gz");
  add("sagong-1.2.0-linux-arm64.tar.gz", "sagong-1.2.0-linux-x64.tar.gz", "install.sh");
  expect(() => chooseArchives({ archive })).toThrow("expected SHA256SUMS beside the archive");
  add("SHA256SUMS");
  const archives = chooseArchives({ archive });
  expect(archives).toMatchObject({ version: "1.2.0", archs: ["arm64", "x64"] });
  expect(await archives.files("x64")).toContain(`${archive}/sagong-1.2.0-linux-x64.tar.gz`);
  add("sagong-1.3.0-linux-x64.tar.gz");
  expect(() => chooseArchives({ archive })).toThrow("expected one version, found 1.2.0, 1.3.0");
  expect(() => chooseArchives({ serverNode: `${archive}/install.sh` })).toThrow(
    /no program for Linux.*Set --server-node/,
  );
});

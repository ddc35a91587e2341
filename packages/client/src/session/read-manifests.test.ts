import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readManifests } from "./read-manifests.ts";

let folder: string;
const map = (name: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;
const stdin = (text: string) => ({
  stdin: (async function* () {
    await Promise.resolve();
    for (const byte of new TextEncoder().encode(text)) yield Uint8Array.of(byte);
  })(),
});

beforeAll(() => {
  folder = mkdtempSync(`${tmpdir()}/sagong-manifests-`);
  mkdirSync(`${folder}/sub`);
  mkdirSync(`${folder}/empty`);
  mkdirSync(`${folder}/.sagong-deploy`);
  writeFileSync(`${folder}/.sagong-deploy/servers.json`, "{}");
  writeFileSync(`${folder}/b.yaml`, map("b"));
  writeFileSync(
    `${folder}/a.json`,
    `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a"}}`,
  );
  writeFileSync(`${folder}/note.txt`, "not a manifest");
  writeFileSync(`${folder}/sub/c.yml`, map("c"));
});
afterAll(() => rmSync(folder, { recursive: true }));

const readManifestNames = async (files: readonly string[], recursive = false, text = "") => {
  const { manifests, errors } = await readManifests({ filename: files, recursive }, stdin(text));
  return {
    names: manifests.map(({ object }) => object.metadata.name),
    errors: errors.map(({ message }) => message),
  };
};

describe("readManifests()", () => {
  it("reads a folder's manifests in name order, and recursively on request", async () => {
    expect(await readManifestNames([folder])).toEqual({ names: ["a", "b"], errors: [] });
    expect(await readManifestNames([folder], true)).toEqual({ names: ["a", "b", "c"], errors: [] });
  });

  it("reads standard input, with characters split across chunks", async () => {
    const { manifests } = await readManifests(
      { filename: ["-"] },
      stdin(`${map("s")}data: {k: 뗏목}\n`),
    );
    expect(manifests).toMatchObject([{ source: "STDIN", object: { data: { k: "뗏목" } } }]);
  });

  it("reports missing files, and reads the rest", async () => {
    const { names: found, errors } = await readManifestNames([
      `${folder}/x.yaml`,
      `${folder}/b.yaml`,
      `${folder}/empty`,
    ]);
    expect(found).toEqual(["b"]);
    expect(errors).toEqual([
      `the path "${folder}/x.yaml" does not exist`,
      `error reading [${folder}/empty]: recognized file extensions are [.json .yaml .yml]`,
    ]);
  });

  it("expands a quoted glob pattern", async () => {
    expect(await readManifestNames([`${folder}/*.yaml`])).toEqual({ names: ["b"], errors: [] });
    expect(await readManifestNames([`${folder}/s*`])).toEqual({ names: ["c"], errors: [] });
    expect(await readManifestNames([`${folder}/*.none`])).toEqual({
      names: [],
      errors: [`the path "${folder}/*.none" does not exist`],
    });
  });

  it("reports an invalid document, and still reads the remaining documents", async () => {
    const { names: found, errors } = await readManifestNames(
      ["-"],
      false,
      `${map("s")}---\na: b: c\n---\n${map("t")}`,
    );
    expect(found).toEqual(["s", "t"]);
    expect(errors).toEqual([expect.stringContaining("cannot parse STDIN: document 2, line 5")]);
  });

  it("explains what to do if the argument is a URL", async () => {
    const { errors } = await readManifestNames(["https://example.com/x.yaml"]);
    expect(errors[0]).toContain("download it and pipe it to -f -");
  });
});

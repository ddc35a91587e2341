import { cp, mkdtemp, readdir, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { encodeUtf8 } from "@sagong/base";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { levelDatabases } from "./level-databases.ts";
import { isCorruptionError, openFolder } from "./open-folder.ts";

const KEYS = 200;
const DAMAGES: Record<string, (path: string, bytes: Buffer) => Promise<void>> = {
  "is empty": (path) => truncate(path, 0),
  "has lost its end": (path, bytes) => truncate(path, bytes.length >> 1),
  "has only zeros": (path, bytes) => writeFile(path, bytes.fill(0)),
  "ends in other bytes": (path, bytes) => writeFile(path, bytes.fill(0xa5, bytes.length >> 1)),
};

let root: string;
const open = (name: string) => openFolder({ dir: `${root}/${name}`, databases: levelDatabases });

beforeEach(async () => {
  root = await mkdtemp(`${tmpdir()}/sagong-open-folder-`);
  // The second opening turns the first log into a table.
  for (const round of ["table", "log"]) {
    const folder = await open("whole");
    const keys = Array.from({ length: KEYS }, (_, i) => encodeUtf8(`${round} ${i}`));
    await folder.stage(keys.map((key) => ({ key, value: key })));
    await folder.write({ sync: false });
    await folder.close();
  }
  // A crash leaves two logs while LevelDB writes a table.
  const [log] = (await readdir(`${root}/whole`)).filter((name) => name.endsWith(".log"));
  await cp(`${root}/whole/${log}`, `${root}/whole/999999.log`);
});
afterEach(() => rm(root, { recursive: true, force: true }));

async function readAll(name: string): Promise<void> {
  const folder = await open(name);
  try {
    for await (const _ of folder.scan());
  } finally {
    await folder.close();
  }
}

describe("isCorruptionError() with the real LevelDB", () => {
  it.each(Object.entries(DAMAGES))("knows every error about a file that %s", async (_, damage) => {
    const errors: unknown[] = [];
    for (const name of await readdir(`${root}/whole`)) {
      await cp(`${root}/whole`, `${root}/${name}`, { recursive: true });
      const path = `${root}/${name}/${name}`;
      await damage(path, await readFile(path));
      await readAll(name).catch((error: unknown) => errors.push(error));
    }
    expect(errors).not.toEqual([]);
    expect(errors.filter((error) => !isCorruptionError(error)).map(String)).toEqual([]);
  });

  it("does not take a database in use for a damaged one", async () => {
    const folder = await open("whole");
    await expect(open("whole")).rejects.toMatchObject({ isDamage: false });
    await folder.close();
  });
});

/** A folder that the last release has written restores, and its backup continues. */
import { appendFile, mkdtempDisposable, readdir } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { folderStorage, readBackup, type Wanted, withBackup } from "@sagong/kv/backup";
import { createEtcdClient } from "@sagong/kv/client";
import { expect, it } from "vitest";
import { BackupProcess } from "../support/buckets.ts";
import { storeCluster } from "../support/store-process.ts";
import { findRelease, LAST_RELEASE } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const program = findRelease(LAST_RELEASE);

it.skipIf(program === undefined)("restores and continues a backup folder of 0.3.0", async () => {
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(await mkdtempDisposable(join(tmpdir(), "sagong-old-backup-")));
  const [member] = await storeCluster(path, { count: 1 });
  if (!member || !program) throw new Error("there is one member");
  stack.defer(async () => void (await member.end("SIGKILL")));
  await member.start();
  const client = createEtcdClient(
    { endpoints: [`http://${member.endpoint}`] },
    { clock: realClock() },
  );
  stack.defer(() => client.close());
  const dir = join(path, "backup");
  const source = { storage: folderStorage(dir), signal: new AbortController().signal };
  const put = async (value: string): Promise<void> => {
    const { header } = await client.put({ key: encodeUtf8("a"), value: encodeUtf8(value) });
    await retryUntil(`the backup has ${value}`, 60_000, async () =>
      expect((await readBackup(source)).revisions.at(-1)?.to).toBe(header?.revision),
    );
  };
  const restore = (wanted: Wanted): Promise<string> =>
    withBackup(source, wanted, async (contents) =>
      [...contents.versions()].map(({ version }) => decodeUtf8(version.value)).join(),
    );
  const words = [dir, `--endpoints=${member.endpoint}`];

  const old = stack.use(new BackupProcess(words, { program }));
  await old.waitFor("saved the whole store");
  for (const value of ["1", "2", "3"]) await put(value);
  await old.end("SIGKILL");
  const last = (await readdir(dir)).toSorted().findLast((name) => name.endsWith(".changes"));
  await appendFile(join(dir, last ?? ""), "a record that the crash has torn");
  const atMs = (await readBackup(source)).periods.at(-1)?.toMs;
  expect(await restore({})).toBe("1,2,3");

  await client.put({ key: encodeUtf8("a"), value: encodeUtf8("4") });
  await stack.use(new BackupProcess(words)).waitFor("continuing after revision 4");
  await put("5");
  expect(await readBackup(source)).toMatchObject({ revisions: [{ from: 1, to: 6 }], problems: [] });
  expect(await restore({ revision: 3 })).toBe("1,2");
  expect(await restore({ atMs })).toBe("1,2,3");
  expect(await restore({ revision: 5 })).toBe("1,2,3,4");
  expect(await restore({})).toBe("1,2,3,4,5");
});

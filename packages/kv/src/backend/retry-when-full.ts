import { hasCode } from "@sagong/base";
import type { DatabaseFiles } from "./databases.ts";

/**
 * Repeats a write once after `makeRoom`, because another program may fill the disk right after a
 * measurement. The same bytes go to the same position. A failed sync is never repeated.
 */
export function retryWhenFull(files: DatabaseFiles, makeRoom: () => Promise<void>): DatabaseFiles {
  const retry = <T>(call: () => Promise<T>): Promise<T> =>
    call().catch((error: unknown) => {
      if (!hasCode(error, "ENOSPC")) throw error;
      return makeRoom().then(call);
    });
  return {
    list: () => files.list(),
    open: (name) => files.open(name),
    remove: (name) => files.remove(name),
    syncNames: () => files.syncNames(),
    create: async (name) => {
      const file = await retry(() => files.create(name));
      return {
        sizeBytes: file.sizeBytes,
        write: (parts, position) => retry(() => file.write(parts, position)),
        sync: () => file.sync(),
        read: (parts, position) => file.read(parts, position),
        readSync: (bytes, position) => file.readSync(bytes, position),
        close: () => file.close(),
      };
    },
  };
}

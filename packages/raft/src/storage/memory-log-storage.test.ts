import { INITIAL, logStorageSuite } from "../testing/log-storage-suite.ts";
import { MemoryLogStorage } from "./memory-log-storage.ts";

logStorageSuite("MemoryLogStorage", async () => {
  let last = MemoryLogStorage.create(INITIAL);
  return {
    open: async () => {
      last = new MemoryLogStorage(last.stored);
      return last;
    },
    remove: async () => {},
  };
});

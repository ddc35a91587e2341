import { storageSuite } from "@sagong/fixtures/storage-suite";
import { MemoryStorage } from "./memory-storage.ts";

storageSuite("MemoryStorage", async () => {
  const storage = new MemoryStorage();
  return {
    storage,
    compact: async (version) => storage.compact(version),
    close: () => Promise.resolve(),
  };
});

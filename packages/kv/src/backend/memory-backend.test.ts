import { backendSuite } from "../testing/backend-suite.ts";
import { MemoryBackend } from "./memory-backend.ts";

backendSuite("MemoryBackend", async () => {
  const backend = new MemoryBackend();
  return { backend, reopened: async () => backend.pairs(), remove: async () => {} };
});

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { logFilesSuite } from "../testing/log-files-suite.ts";
import type { DirectLogFileOptions } from "./direct-log-file.ts";
import { nodeLogFiles } from "./node-log-files.ts";

const flavours: Readonly<Record<string, DirectLogFileOptions>> = {
  "nodeLogFiles()": {},
  // Disks write at least 512 bytes at once. The system therefore refuses direct writes of this
  // size, and all data goes through its cache.
  "nodeLogFiles(), blocks of 8 bytes": { blockBytes: 8 },
};

for (const [title, options] of Object.entries(flavours)) {
  logFilesSuite(title, async () => {
    const dir = mkdtempSync(`${tmpdir()}/sagong-log-files-`);
    return {
      files: nodeLogFiles(`${dir}/log`, options),
      reopened: async () => nodeLogFiles(`${dir}/log`, options),
      remove: async () => rmSync(dir, { recursive: true, force: true }),
    };
  });
}

/** Completes `node:fs/promises` under Yarn's Plug'n'Play, whose file handles cannot sync. */
import { fdatasync, fsync } from "node:fs";
import type * as Files from "node:fs/promises";
import { promisify } from "node:util";

export function withSyncingHandles(module: typeof Files): object {
  if (process.versions["pnp"] === undefined) return module;
  const open: typeof Files.open = async (...args) => {
    const handle = await module.open(...args);
    handle.sync = () => promisify(fsync)(handle.fd);
    handle.datasync = () => promisify(fdatasync)(handle.fd);
    return handle;
  };
  return Object.create(module, { open: { value: open } });
}

/** A member's disk in memory. It is always new, and its content is lost when the process ends. */
import { MemoryLogStorage } from "@sagong/raft";
import { MemoryMedium } from "../backend/memory-medium.ts";
import type { MemberDisk } from "./member-disk.ts";

export function memoryMemberDisk(): MemberDisk {
  let identity: string | undefined;
  return {
    root: "memory",
    identityFile: "identity",
    prepare: async () => {},
    openMedium: async () => new MemoryMedium(),
    readIdentity: async () => identity,
    writeIdentity: async (text) => {
      identity = text;
    },
    hasLog: async () => false,
    openLog: async ({ initial }) => MemoryLogStorage.create(initial),
    removeLog: async () => {},
    diskSpace: async () => ({ freeBytes: Infinity, totalBytes: Infinity }),
  };
}

import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseMountTable } from "@sagong/base/real";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isMounted, mayMount, mount, removeMountedFolder, unmountBelow } from "./mounts.ts";
import { whyNfsUnavailable, nfsRequest } from "../pod/volumes/nfs.ts";

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-mounts-"));
});
afterAll(async () => {
  await unmountBelow(dir);
  rmSync(dir, { recursive: true, force: true });
});

describe("mounts", () => {
  it("parseMountTable() parses spaces in paths", () => {
    const line = String.raw`36 35 98:0 / /mnt/my\040disk rw,noatime - ext3 /dev/root rw`;
    expect(parseMountTable(`${line}\n`)).toMatchObject([{ folder: "/mnt/my disk" }]);
  });

  it.skipIf(!mayMount()).each(["by its path", "by a link"])(
    "removing a folder does not delete the data of mounts inside it, %s",
    async (way) => {
      const above = way === "by a link" ? join(dir, "link") : dir;
      if (above !== dir) symlinkSync(dir, above);
      const [kept, pod] = [join(dir, "kept"), join(above, "pod")];
      for (const path of [kept, join(pod, "volume")]) mkdirSync(path, { recursive: true });
      writeFileSync(join(kept, "file"), "precious");
      const target = join(pod, "volume");
      await mount({ type: "none", source: kept, target, options: ["bind"] });
      expect([isMounted(target), existsSync(join(target, "file"))]).toEqual([true, true]);
      await removeMountedFolder(pod);
      expect([existsSync(pod), existsSync(join(kept, "file"))]).toEqual([false, true]);
    },
  );
});

describe("NFS", () => {
  it("is mounted with the usual source and options", () => {
    const place = { target: "/x", options: ["nfsvers=4.1"] };
    expect(nfsRequest({ server: "files", path: "/data", readOnly: true }, place)).toEqual({
      type: "nfs",
      source: "files:/data",
      target: "/x",
      options: ["nfsvers=4.1", "ro"],
    });
    expect(nfsRequest({ server: "fd00::1", path: "/" }, place).source).toBe("[fd00::1]:/");
  });

  it("reports what is missing if the node cannot mount it", () => {
    const lacks = mayMount() ? "install nfs-common" : "runs as root";
    expect(whyNfsUnavailable([dir])).toContain(lacks);
  });
});

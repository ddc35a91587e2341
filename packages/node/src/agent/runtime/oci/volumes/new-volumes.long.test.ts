import { execFileSync } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  chownSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  watch,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { realClock } from "@sagong/base/real";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { ContainerConfig, Mount } from "../../model/container-config.ts";
import { copyTree, withFolder } from "./copy-tree.ts";
import { fillVolume } from "./fill-volume.ts";
import { VolumePopulator } from "./new-volumes.ts";

const canRun = process.getuid?.() === 0 || process.env["CI"] === "true";
const FILES = ["index", "link", "sub"];
const VOLUMES = ["/www/sub/", "/www/sub", "/www/missing"];

describe.skipIf(!canRun)(`VolumePopulator${canRun ? "" : " (skipped: needs root)"}`, () => {
  let dir: string;
  let volumes: VolumePopulator;
  const fillSpy = vi.fn<typeof fillVolume>(fillVolume);

  const write = (path: string, text = ""): void => {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  };
  const list = (path: string): readonly string[] => readdirSync(path).toSorted();
  const accessOf = (path: string): string => {
    const { uid, gid, mode } = statSync(path);
    return `${uid}:${gid} ${(mode & 0o7777).toString(8)}`;
  };
  const newVolume = (): string => mkdtempSync(join(dir, "volume-"));
  const prepare = (
    mount: Mount,
    more: Partial<ContainerConfig> = {},
    paths = VOLUMES,
    signal?: AbortSignal,
  ) => {
    const config = { mounts: [mount], attempt: 0, ...more } as ContainerConfig;
    const rootfs = { type: "layers", diff_ids: [] };
    const own = { Volumes: Object.fromEntries(paths.map((path) => [path, {}])) };
    const image = {
      layers: [join(dir, "top"), join(dir, "base")],
      config: { os: "linux", architecture: "", rootfs, config: own },
    };
    return volumes.prepare(config, image, join(dir, "pod"), signal);
  };
  const fill = (hostPath: string, containerPath = "/www", more: Partial<ContainerConfig> = {}) =>
    prepare({ hostPath, containerPath, readOnly: false, copyFromImage: "once" }, more);

  beforeAll(() => {
    dir = mkdtempSync(join(tmpdir(), "sagong-new-volumes-"));
    const lifetime = { clock: realClock(), signal: new AbortController().signal };
    volumes = new VolumePopulator(join(dir, "node"), lifetime, fillSpy);
    for (const name of ["index", "gone", "sub/program"]) write(join(dir, "base/www", name), "old");
    chmodSync(join(dir, "base/www/sub/program"), 0o4755);
    write(join(dir, "top/www/index"), "new");
    write(join(dir, "outside/file"));
    execFileSync("mknod", [join(dir, "top/www/gone"), "c", "0", "0"]);
    symlinkSync("/etc", join(dir, "top/www/link"));
    symlinkSync("/www", join(dir, "top/alias"));
    symlinkSync(join(dir, "outside"), join(dir, "top/out"));
    for (const name of ["db", "plain"]) mkdirSync(join(dir, "top", name));
    for (const name of ["www", "www/index", "db"]) chownSync(join(dir, "top", name), 101, 102);
    for (const name of ["www", "www/index", "db"]) chmodSync(join(dir, "top", name), 0o750);
    chmodSync(join(dir, "top/plain"), 0o755);
    for (let at = 0; at < 1_000; at++) write(join(dir, "base/many", String(at)));
  });
  afterAll(() => rmSync(dir, { recursive: true }));

  it("copies the image's files with their owners and modes when two containers start at once", async () => {
    const volume = newVolume();
    const seen = await Promise.all([0, 1].map(() => fill(volume).then(() => list(volume))));
    expect(seen).toEqual([FILES, FILES]);
    expect(readFileSync(join(volume, "index"), "utf8")).toBe("new");
    expect(readlinkSync(join(volume, "link"))).toBe("/etc");
    const access = ["", "index", "sub/program"].map((name) => accessOf(join(volume, name)));
    expect(access).toEqual(["101:102 750", "101:102 750", "0:0 4755"]);
  });

  it("fills a volume only once, and never fills a volume that has older data", async () => {
    const [emptied, used] = [newVolume(), newVolume()];
    await fill(emptied);
    for (const name of FILES) rmSync(join(emptied, name), { recursive: true });
    write(join(used, "data"));
    for (const volume of [emptied, used]) await fill(volume, "/www", { podCreatedAtMs: 0 });
    expect([list(emptied), list(used)]).toEqual([[], ["data"]]);
  });

  it("fills a volume even if an earlier pod of the same deployment has written to it", async () => {
    const volume = newVolume();
    await fill(volume, "/missing");
    write(join(volume, "index"), "mine");
    await fill(volume, "/www", { podCreatedAtMs: Date.now() + 60_000 });
    expect(list(volume)).toEqual(["index"]);
    await fill(volume, "/www", { podCreatedAtMs: 0 });
    expect(list(volume)).toEqual(FILES);
    expect(readFileSync(join(volume, "index"), "utf8")).toBe("mine");
  });

  it("copies an empty folder's owner to the volume, unless a container has set an owner", async () => {
    const [fresh, owned, opened] = [newVolume(), newVolume(), newVolume()];
    chownSync(owned, 7, 7);
    chmodSync(opened, 0o777);
    await Promise.all([fill(fresh, "/db"), fill(owned, "/db"), fill(opened, "/plain")]);
    expect([fresh, owned, opened].map(accessOf)).toEqual(["101:102 750", "7:7 700", "0:0 777"]);
  });

  it("completes a copy that was interrupted", async () => {
    const volume = newVolume();
    write(join(volume, "moved"));
    write(join(volume, ".sagong-copied/left"));
    await fill(volume);
    expect(list(volume)).toEqual(["left", "moved"]);
  });

  it("follows symlinks only within the image, and never in the volume", async () => {
    const [aliased, linked, planted] = [newVolume(), newVolume(), newVolume()];
    await fill(aliased, "/alias");
    await fill(linked, "/out");
    expect([list(aliased), list(linked)]).toEqual([FILES, []]);
    symlinkSync(join(dir, "outside"), join(planted, ".sagong-copied"));
    await expect(fill(planted)).rejects.toThrow("cannot copy the image's files");
    expect(list(join(dir, "outside"))).toEqual(["file"]);
  });

  it("drops setuid bits for a container that may not gain privileges", async () => {
    const volume = newVolume();
    await fill(volume, "/www", { security: { noNewPrivileges: true } });
    expect(accessOf(join(volume, "sub/program"))).toBe("0:0 755");
  });

  it("preserves hard links", async () => {
    const text = "0123456789".repeat(300_000);
    const names = ["a/b/first", "c/second", "third"];
    write(join(dir, "base/linked/file"), text);
    for (const name of names) {
      mkdirSync(dirname(join(dir, "base/linked", name)), { recursive: true });
      linkSync(join(dir, "base/linked/file"), join(dir, "base/linked", name));
    }
    const volume = newVolume();
    await fill(volume, "/linked");
    expect(names.map((name) => statSync(join(volume, name)).nlink)).toEqual([4, 4, 4]);
    expect(readFileSync(join(volume, "third"), "utf8") === text).toBe(true);
  });

  it("fills a volume while the copy into another one is still running", async () => {
    const [slow, quick] = [newVolume(), newVolume()];
    const hold = new AbortController();
    const held = once(hold.signal, "abort");
    fillSpy.mockClear().mockImplementationOnce(() => held.then(() => false));
    const copied = fill(slow);
    try {
      await expect.poll(() => fillSpy.mock.calls.length).toBe(1);
      const other = fill(quick);
      await expect.poll(() => list(quick)).toEqual(FILES);
      await other;
      // A pod that shares the slow volume stops waiting when it is deleted.
      const mount = { hostPath: slow, containerPath: "/www", readOnly: false };
      const deleted = AbortSignal.timeout(100);
      const shared = prepare({ ...mount, copyFromImage: "once" }, {}, [], deleted);
      await expect(shared).rejects.toThrow("aborted");
    } finally {
      hold.abort();
      await copied;
    }
  });

  it("aborts the copy when its pod is deleted, and still treats the volume as new", async () => {
    const [hostPath, pod] = [newVolume(), new AbortController()];
    const watcher = watch(hostPath, () => pod.abort(new Error("deleted")));
    const mount = { hostPath, containerPath: "/many", readOnly: false };
    const copied = prepare({ ...mount, copyFromImage: "once" }, {}, [], pod.signal);
    await expect(copied.finally(() => watcher.close())).rejects.toThrow(/^deleted$/);
    expect(list(hostPath)).toEqual([]);
    await fill(hostPath);
    expect(list(hostPath)).toEqual(FILES);
  });

  it("refuses an image with too many volumes", async () => {
    const mount = { hostPath: newVolume(), containerPath: "/www", readOnly: false };
    const paths = Array.from({ length: 65 }, (_, at) => `/www/${at}`);
    await expect(prepare(mount, { keepsImageVolumes: true }, paths)).rejects.toThrow(
      "the image has 65 volumes, expected at most 64",
    );
  });

  it("stores the image's volumes in the folder for anonymous volumes, unless a mount has them", async () => {
    const mount = { hostPath: newVolume(), containerPath: "/data", readOnly: false };
    const more = { anonymousVolumesFolder: newVolume() };
    const [, added, ...rest] = await prepare(mount, more, ["/www/sub/", "/data", "/data/db"]);
    const folder = added?.hostPath ?? "";
    expect([added?.containerPath, list(folder), rest]).toEqual(["/www/sub", ["program"], []]);
    rmSync(join(folder, "program"));
    expect(await prepare(mount, more, ["/www/sub"])).toEqual([mount, added]);
    expect(list(folder)).toEqual([]);
    rmSync(folder, { recursive: true });
    symlinkSync(newVolume(), folder);
    await expect(prepare(mount, more, ["/www/sub"])).rejects.toThrow("is a file or a link");
  });

  it("lets other work run while it copies folders", async () => {
    const [source, volume] = [newVolume(), newVolume()];
    mkdirSync(join(source, "a/b/c/d"), { recursive: true });
    const options = { dropsSetuid: true, signal: new AbortController().signal };
    const copied = withFolder(volume, (folder) => copyTree(source, folder, options));
    await setImmediate();
    expect(existsSync(join(volume, "a/b/c/d"))).toBe(false);
    await copied;
    expect(existsSync(join(volume, "a/b/c/d"))).toBe(true);
  });

  it("keeps the files of the image's VOLUME visible below a mount", async () => {
    const mount = { hostPath: newVolume(), containerPath: "/www", readOnly: false };
    expect(await prepare(mount)).toEqual([mount]);
    const [, added, ...rest] = await prepare(mount, { keepsImageVolumes: true });
    expect([added?.containerPath, rest]).toEqual(["/www/sub", []]);
    expect(list(added?.hostPath ?? "")).toEqual(["program"]);
  });
});

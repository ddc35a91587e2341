import { describe, expect, it } from "vitest";
import { canShare, containerLayout, runArguments, sharedFolders } from "./run-arguments.ts";

describe("runArguments()", () => {
  it("maps Windows folders to Linux paths", () => {
    const args = runArguments({
      name: "sagong-shop-1",
      image: "node",
      layout: containerLayout({ dataDir: String.raw`C:\shop\.sagong`, members: 1, portOffset: 0 }),
      published: [],
      workingDir: String.raw`C:\shop`,
      folders: sharedFolders([String.raw`C:\shop`, String.raw`C:\shop\.sagong`]),
      hasModules: false,
      env: {},
      startArgs: [],
    });
    expect(args.filter((word) => word.includes("/mnt/"))).toEqual([
      String.raw`--volume=C:\shop:/mnt/c/shop`,
      "--env=SAGONG_VOLUMES=/mnt/c/shop/.sagong/volumes",
      "--workdir=/mnt/c/shop",
    ]);
  });
});

it("canShare() refuses folders that the container itself needs", () => {
  const own = ["/", "/usr", "/usr/local/bin", "/etc/shop", "/var/lib", "/var/lib/sagong/a", "/a:b"];
  expect(own.filter(canShare)).toEqual([]);
  const shared = ["/Users/a/my shop", "/tmp/a", "/usr/src/app", "/var/www", "/library"];
  expect(shared.filter(canShare)).toEqual(shared);
});

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { inspectNode } from "./inspect-node.ts";

const OTHER = process.arch === "x64" ? { arch: "arm64", code: 183 } : { arch: "x64", code: 62 };
const [HEADERS, DYNAMIC, NAMES, ADDRESS] = [64, 256, 512, 0x40_00_00];

/** Writes a fake Node binary for another processor. The file contains only headers. */
function writeNode(libraries: readonly string[], major = 26): string {
  const dir = mkdtempSync(join(tmpdir(), "sagong-node-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const file = Buffer.alloc(1_024);
  const put = (at: number, words: readonly number[]): void =>
    words.forEach((word, i) => file.writeBigUInt64LE(BigInt(word), at + 8 * i));
  file.write("\u007FELF\u0002\u0001");
  file.writeUInt16LE(OTHER.code, 18);
  put(32, [HEADERS]);
  file.writeUInt16LE(56, 54);
  file.writeUInt16LE(2, 56);
  put(HEADERS, [1, 0, ADDRESS, 0, file.length]);
  put(HEADERS + 56, [2, DYNAMIC, ADDRESS + DYNAMIC, 0, 16 * (libraries.length + 1)]);
  put(DYNAMIC, [5, ADDRESS + NAMES, ...libraries.flatMap((_, i) => [1, 32 * i])]);
  libraries.forEach((name, i) => file.write(name, NAMES + 32 * i));
  for (const folder of ["bin", "include/node"]) mkdirSync(join(dir, folder), { recursive: true });
  writeFileSync(join(dir, "bin/node"), file);
  writeFileSync(join(dir, "LICENSE"), "Node.js is licensed");
  const parts = Object.entries({ MAJOR: major, MINOR: 1, PATCH: 2 });
  const header = parts.map(([part, number]) => `#define NODE_${part}_VERSION ${number}\n`);
  writeFileSync(join(dir, "include/node/node_version.h"), header.join(""));
  return join(dir, "bin/node");
}

describe("inspectNode()", () => {
  it("reads a Node binary for another architecture", () => {
    const node = writeNode(["libc.so.6", "libstdc++.so.6", "ld-linux-aarch64.so.1"]);
    expect(inspectNode(node)).toMatchObject({ arch: OTHER.arch, version: "26.1.2" });
  });

  it("names the libraries that a bare machine lacks", () => {
    const node = writeNode(["libnode.so.115", "libc.so.6", "libatomic.so.1"]);
    expect(() => inspectNode(node)).toThrow("needs libnode.so.115, which a bare");
  });

  it("accepts the official Node 26, and names the package with libatomic", () => {
    const node = writeNode(["libatomic.so.1", "libc.so.6"], 26);
    expect(inspectNode(node).packages).toEqual(["libatomic1"]);
  });

  it("rejects an old Node, a Node without a licence, and files that are not Node", () => {
    expect(() => inspectNode(writeNode([], 24))).toThrow("version 24.1.2, expected 26 or later");
    const node = writeNode([]);
    expect(() => inspectNode(join(node, "../../LICENSE"))).toThrow("no program for Linux");
    rmSync(join(node, "../../LICENSE"));
    expect(() => inspectNode(node)).toThrow("--node-licence");
  });
});

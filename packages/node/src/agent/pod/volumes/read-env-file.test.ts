import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { asStored } from "@sagong/api/testing";
import { afterAll, describe, expect, it } from "vitest";
import { readEnvFileValue } from "./read-env-file.ts";

const podDir = mkdtempSync(join(tmpdir(), "sagong-env-file-"));
const root = join(podDir, "volumes", "data");
mkdirSync(root, { recursive: true });
afterAll(() => rmSync(podDir, { recursive: true }));

const volumes = [
  { name: "data", emptyDir: {} },
  { name: "machine", hostPath: { path: "/" } },
];
const pod = asStored({ metadata: { name: "p" }, spec: { containers: [], volumes } });
const read = (path: string, volumeName = "data"): string | undefined =>
  readEnvFileValue({ pod, podDir }, { volumeName, path, key: "A" });
function valueIn(content: string): string | undefined {
  writeFileSync(join(root, "env"), content);
  return read("env");
}

describe("readEnvFileValue()", () => {
  it.each([
    ["A='1'", "1"],
    ["# note\n\n  B='2' # note\r\n\tA='$B \\n \"'\r\n", '$B \\n "'],
    ["B='x\nA=1'\nA='two\nlines'\n", "two\nlines"],
    ["A='first'\nA='second'\nnonsense", "first"],
    ["A=''", undefined],
    ["A= '1'", undefined],
    ["AA='1'\n", undefined],
  ])("finds in %j the value %j", (content, value) => {
    expect(valueIn(content)).toBe(value);
  });

  it.each([
    "A=secret",
    'A="secret"',
    "A ='secret'",
    "A='secret",
    "A='secret'x",
    "secret",
    "='secret'",
  ])("refuses the line %j, and does not quote it", (line) => {
    expect(() => valueIn(`B='1'\n${line}`)).toThrow(
      /^couldn't read env file "env" in volume "data": line 2 is invalid, expected NAME='value' with single quotes$/,
    );
  });

  it("marks a value that is not UTF-8, so that its variable is refused", () => {
    writeFileSync(join(root, "env"), "A='é'", "latin1");
    expect(read("env")?.isWellFormed()).toBe(false);
  });

  it("refuses a missing file, a pipe, a large file, and other types of volumes", () => {
    expect(() => read("missing")).toThrow("no such file");
    execFileSync("mkfifo", [join(root, "pipe")]);
    expect(() => read("pipe")).toThrow("expected a regular file");
    expect(() => valueIn("#".repeat(1024 * 1024 + 1))).toThrow("at most 1048576 bytes");
    expect(() => read("env", "machine")).toThrow("expected an emptyDir");
  });

  it.runIf(process.platform === "linux")("follows links only inside the volume", () => {
    writeFileSync(join(podDir, "outside"), "A='outside'");
    symlinkSync("../../outside", join(root, "out"));
    expect(() => read("out")).toThrow("leaves its volume");
    valueIn("A='inside'");
    symlinkSync("env", join(root, "in"));
    expect(read("in")).toBe("inside");
  });
});

import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { userNamespacePrefix, whyUserNamespaceUnavailable } from "./entrance.ts";

const obstacle = whyUserNamespaceUnavailable();
const title = `userNamespacePrefix()${obstacle === undefined ? "" : ` (skipped: ${obstacle})`}`;

describe.skipIf(obstacle !== undefined)(title, () => {
  let folder: string;
  let left: ChildProcess | undefined;

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "sagong-entrance-"));
  });
  afterEach(async () => {
    if (left?.kill("SIGKILL")) await once(left, "exit");
    rmSync(folder, { recursive: true, force: true });
  });

  const run = (...command: string[]): string => {
    const [program = "", ...words] = [...userNamespacePrefix(folder), ...command];
    return execFileSync(program, words, { encoding: "utf8" }).trim();
  };

  it("maps the user to root in a namespace that allows mounts", () => {
    const script = "mount -t tmpfs none /tmp && id -u && readlink /proc/self/ns/user";
    const [uid, namespace] = run("sh", "-c", script).split("\n");
    expect(uid).toBe("0");
    expect(namespace).not.toBe(execFileSync("readlink", ["/proc/self/ns/user"]).toString().trim());
  });

  it("joins the user namespace in which a previous agent's containers run", async () => {
    const [program = "", ...words] = userNamespacePrefix(folder);
    const script = "readlink /proc/self/ns/user; read -r line";
    const command = ["sh", "-c", script, join(folder, "containers/one")];
    left = spawn(program, [...words, ...command], { stdio: ["pipe", "pipe", "inherit"] });
    const [said] = (await once(left.stdout as NodeJS.ReadableStream, "data")) as [Buffer];
    expect(run("readlink", "/proc/self/ns/user")).toBe(said.toString().trim());
  });
});

import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import type { Readable } from "node:stream";
import { identifyProcess, realClock } from "@sagong/base/real";
import { eventually } from "@sagong/fixtures/agent-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { RemoteProcess } from "../model/container-streams.ts";
import { type ExecOptions, startExec } from "./exec-process.ts";
import { supportsTerminals } from "./terminal.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/sagong-exec-`);
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const start = (script: string, options: Partial<ExecOptions> = {}): Promise<RemoteProcess> =>
  startExec(["sh", "-c", script], {
    cwd: folder,
    env: { PATH: process.env["PATH"] ?? "" },
    stdin: false,
    tty: false,
    folder,
    user: undefined,
    clock: realClock(),
    ...options,
  });

async function textOf(stream: Readable | undefined): Promise<string> {
  let text = "";
  for await (const part of stream ?? []) text += String(part);
  return text;
}

describe("startExec()", () => {
  it("provides streams that the command can open by path, and leaves no file behind", async () => {
    const child = await start("cat /dev/stdin >/dev/stderr; echo out >/dev/stdout; exit 3", {
      stdin: true,
    });
    child.stdin?.end("in");
    const texts = await Promise.all([textOf(child.stdout), textOf(child.stderr)]);
    expect(texts).toEqual(["out\n", "in"]);
    expect(await child.exited).toBe(3);
    expect(readdirSync(folder)).toEqual([]);
  });

  it("signals EOF even if the command opens /dev/stdin after the input has ended", async () => {
    const child = await start("sleep 0.3; cat /dev/stdin; cat /dev/stdin", { stdin: true });
    child.stdin?.end("in");
    expect(await textOf(child.stdout)).toBe("in");
    expect(await child.exited).toBe(0);
  });

  it("reports a signal as a shell's exit code, and a failed start as an error", async () => {
    expect(await (await start("kill -9 $$")).exited).toBe(137);
    const options = { cwd: `${folder}/none` };
    await expect(start("true", options)).rejects.toMatchObject({ name: "RuntimeError" });
  });

  it("close() kills the command and its children", async () => {
    const child = await start("trap '' HUP; sleep 1000 & echo $!; wait");
    const pid = await new Promise<number>((resolve) => {
      child.stdout.once("data", (part) => resolve(Number(part)));
    });
    child.close();
    expect(await child.exited).toBe(137);
    await eventually(() => expect(identifyProcess(pid)).toBeUndefined());
  });

  it.skipIf(!supportsTerminals())("provides a terminal of the requested size", async () => {
    const child = await start(
      'until [ "$(stty size)" = "20 70" ]; do sleep 0.02; done; echo "$TERM ${SHELL-none}"; exit 4',
      { tty: true, stdin: true },
    );
    child.resize({ columns: 70, rows: 20 });
    expect(await textOf(child.stdout)).toBe("xterm none\r\n");
    expect(await child.exited).toBe(4);
    child.close();
  });
});

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type CommandResult, typeCommand } from "@sagong/base/testing";
import { describe, expect, it, onTestFinished } from "vitest";
import { imageCommand } from "./image-command.ts";
import { PullDisplay } from "./pull-display.ts";

function createMachine(): {
  readonly dir: string;
  readonly type: (...args: string[]) => Promise<CommandResult>;
} {
  const dir = mkdtempSync(join(tmpdir(), "sagong-image-command-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const signal = new AbortController().signal;
  const type = (...args: string[]) =>
    typeCommand(imageCommand, [...args, "--store", join(dir, "store")], signal);
  return { dir, type };
}

describe("sagong image", () => {
  it("builds and lists images, and removes them by name or by ID", async () => {
    const { dir, type } = createMachine();
    mkdirSync(join(dir, "site"));
    writeFileSync(join(dir, "site/a"), "1");
    const words = ["--cmd", '["/bin/a b","c"]', "--env", "A=b=c", "--expose", "53/udp"];
    expect((await type("build-from-folder", join(dir, "site"), "web:1", ...words)).out).toMatch(
      /^Built web:1, [a-f\d]{12}\n$/,
    );
    await type("build-from-folder", join(dir, "site"), "localhost/web:2", ...words);
    const id = (await type("ls", "-q")).out.trim();
    expect(id).toMatch(/^[a-f\d]{12}$/);
    expect((await type("ls")).out).toMatch(/^REPOSITORY .*\nweb +1 +.*\nlocalhost\/web +2 +/);
    expect((await type("rm", "web:1")).out).toBe("Removed web:1\nFreed 0 B\n");
    expect((await type("rm", id)).out).toMatch(/^Removed localhost\/web:2\nFreed \d/);
    expect(await type("rm", id)).toMatchObject({
      code: 1,
      err: `sagong image rm: There is no image ${id} on this machine (see sagong image ls)\n`,
    });
  });

  it.each([
    [
      ["pull", "Nginx"],
      1,
      'sagong image pull: Cannot use "Nginx" as an image\'s name: a repository name has only lower-case letters',
    ],
    [
      ["pull", "x", "--mirror", "docker.io"],
      2,
      "Expected a form such as docker.io=http://127.0.0.1:5000.",
    ],
    [["pull", "x", "--platform", "arm"], 2, "expected a form such as linux/amd64"],
    [["prune", "--keep", "much"], 2, "Expected a size such as 500Mi or 10Gi."],
    [
      ["build-from-folder", ".", "x", "--expose", "70000"],
      2,
      "Expected a port such as 80 or 53/udp.",
    ],
    [
      ["build-from-folder", ".", "x", "--cmd", "[1]"],
      2,
      "Expected words, or a JSON list of strings",
    ],
    [
      ["build-from-folder", ".", "x", "--cmd", "it's"],
      2,
      "Expected words, in which each quote ends",
    ],
    [["load", "/none.tar"], 1, "no such file or directory, open '/none.tar'"],
    [["run", "x"], 2, 'unknown command "run", expected one of ls, pull'],
  ])("%j exits with %i and says why", async (words, code, reason) => {
    const typed = await createMachine().type(...words);
    expect(typed.code).toBe(code);
    expect(typed.err).toContain(reason);
  });
});

describe("PullDisplay", () => {
  const blob = { digest: `sha256:${"a".repeat(64)}`, size: 1000 };

  function captureOutput(isTerminal: boolean): readonly string[] {
    const texts: string[] = [];
    const add = (text: string): void => void texts.push(text);
    const display = new PullDisplay({ err: add }, isTerminal ? add : undefined);
    const blobs = [{ ...blob, receivedBytes: 0 }];
    display.show({ kind: "resolved", name: "web", digest: blob.digest, blobs });
    for (const receivedBytes of [500, 1000])
      display.show({ kind: "progress", ...blob, receivedBytes });
    return texts;
  }

  it("updates a progress bar on a terminal, and prints lines otherwise", () => {
    expect(captureOutput(true)).toEqual([
      "1.0 kB to download\n",
      "██████████░░░░░░░░░░ 500 B of 1.0 kB",
      "████████████████████ 1.0 kB of 1.0 kB",
    ]);
    expect(captureOutput(false)).toEqual(["1.0 kB to download\n", "aaaaaaaaaaaa: 1.0 kB\n"]);
  });
});

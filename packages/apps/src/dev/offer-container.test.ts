import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import type { Io } from "@sagong/base/terminal";
import { describe, expect, it, onTestFinished } from "vitest";
import { type ContainerOffer, offerContainer } from "./offer-container.ts";

const MACOS = { obstacle: "it needs Linux", isNew: true };

/** `answer`: the line that a user types; undefined without a terminal. */
async function runOffer(machine: ContainerOffer, engine: string, answer?: string) {
  const dir = mkdtempSync(join(tmpdir(), "sagong-offer-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, engine), "", { mode: 0o755 });
  let text = "";
  const say = (sentence: string): void => void (text += sentence);
  const io: Io = {
    program: [""],
    out: say,
    err: say,
    env: { PATH: dir },
    stdin: Readable.from([Buffer.from(answer ?? "")]),
    isTerminal: answer !== undefined,
    columns: undefined,
    terminal: answer === undefined ? undefined : { setRaw: () => {}, onSize: () => {} },
    signal: new AbortController().signal,
  };
  const choice = await offerContainer(machine, { io, progress: { say } });
  return { engine: choice?.engine, text };
}

describe("offerContainer()", () => {
  it("starts a privileged container only after confirmation", async () => {
    expect(await runOffer(MACOS, "podman", "y\n")).toMatchObject({ engine: "podman" });
    expect(await runOffer(MACOS, "podman", "\n")).toMatchObject({ engine: undefined });
  });

  it("only prints the command if there is no terminal or a cluster exists", async () => {
    const printed = { engine: undefined, text: expect.stringContaining("dev --in podman") };
    expect(await runOffer(MACOS, "podman")).toEqual(printed);
    expect(await runOffer({ ...MACOS, isNew: false }, "podman", "y\n")).toEqual(printed);
    expect((await runOffer(MACOS, "other", "y\n")).text).toContain("install Docker or Podman");
  });

  it("prints nothing on a machine that can run images", async () => {
    const machine = { obstacle: undefined, isNew: true };
    expect(await runOffer(machine, "docker", "y\n")).toEqual({ engine: undefined, text: "" });
  });
});

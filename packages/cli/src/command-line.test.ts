import { Readable } from "node:stream";
import { EXIT_OK, EXIT_USAGE, type Io } from "@sagong/base/terminal";
import { describe, expect, it } from "vitest";
import { apiserverCommand } from "./commands/apiserver.ts";
import { controllerManagerCommand } from "./commands/controller-manager.ts";
import { startCommand } from "./commands/start.ts";

function captureIo(): { readonly io: Io; readonly text: () => string } {
  let text = "";
  const write = (part: string): void => {
    text += part;
  };
  const io: Io = {
    out: write,
    err: write,
    env: {},
    stdin: Readable.from([]),
    program: [""],
    isTerminal: false,
    columns: undefined,
    signal: AbortSignal.abort(),
  };
  return { io, text: () => text };
}

const COMMANDS = [
  ["start", startCommand],
  ["apiserver", apiserverCommand],
] as const;

describe("transportOption()", () => {
  it.each(COMMANDS)("refuses an unknown transport: %s", async (_name, command) => {
    const { io, text } = captureIo();
    expect(await command(["--experimental-transport=pigeon"], io)).toBe(EXIT_USAGE);
    expect(text()).toContain("Allowed choices are http2, grpc-js.");
  });

  it.each(COMMANDS)("appears in the help of %s", async (_name, command) => {
    const { io, text } = captureIo();
    expect(await command(["--help"], io)).toBe(EXIT_OK);
    const help = text().replaceAll(/\s+/g, " "); // Line breaks depend on the terminal width.
    expect(help).toMatch(/--experimental-transport <name> [^-]*choices: http2, grpc-js/);
  });
});

describe("parseFraction()", () => {
  it.each(["1.1", "-1", "half"])("rejects %s, and says what it expects", async (share) => {
    const { io, text } = captureIo();
    const args = [`--unhealthy-zone-threshold=${share}`];
    expect(await controllerManagerCommand(args, io)).toBe(EXIT_USAGE);
    expect(text()).toMatch(/--unhealthy-zone-threshold.*Expected a number/);
  });
});

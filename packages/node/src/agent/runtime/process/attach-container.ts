/** Attaches a client of `kubectl attach` to the streams of a running container. */
import { closeSync, constants, openSync } from "node:fs";
import { Socket } from "node:net";
import { type Clock, hasCode } from "@sagong/base";
import { isSameProcess, type ProcessIdentity, signalProcess } from "@sagong/base/real";
import { supportsTerminals, resizeTerminal } from "../commands/terminal.ts";
import type { ContainerConfig } from "../model/container-config.ts";
import type { AttachRequest, ContainerStreams } from "../model/container-streams.ts";
import { RuntimeError } from "../runtime.ts";
import type { OutputTap } from "./output-pump.ts";

export interface AttachedContainer {
  readonly folder: string;
  readonly config: ContainerConfig;
  readonly wrapper: ProcessIdentity;
  /** The main process. With a terminal, this is the process that has created the terminal. */
  readonly child: ProcessIdentity;
  readonly clock: Clock;
}

export function attachContainer(
  tap: OutputTap,
  container: AttachedContainer,
  request: AttachRequest,
): ContainerStreams {
  const { config, child, clock } = container;
  const isOnTerminal = config.tty === true && supportsTerminals();
  const stdin = request.stdin && config.stdin ? openInput(container) : undefined;
  return {
    stdin,
    stdout: tap.stdout,
    stderr: isOnTerminal ? undefined : tap.stderr,
    resize: (size) => {
      if (isOnTerminal) void resizeTerminal(child.pid, size, clock);
    },
    close: () => {
      for (const stream of [stdin, tap.stdout, tap.stderr]) stream?.destroy();
    },
  };
}

/** Returns undefined if the input has already ended. */
function openInput({ folder, config, wrapper }: AttachedContainer): Socket | undefined {
  let fd: number;
  try {
    fd = openSync(`${folder}/stdin`, constants.O_WRONLY | constants.O_NONBLOCK);
  } catch (error) {
    if (hasCode(error, "ENXIO")) return undefined; // No process has the other end open.
    throw new RuntimeError("NoInput", "its input cannot be opened", { cause: error });
  }
  if (!isSameProcess(wrapper)) {
    closeSync(fd);
    return undefined;
  }
  const input = new Socket({ fd, readable: false, writable: true });
  input.once("close", () => {
    // The wrapper keeps the input open for the next client. With `once`, tell the wrapper to close
    // the input.
    if (config.stdin === "once" && isSameProcess(wrapper)) signalProcess(wrapper.pid, "SIGUSR1");
  });
  return input;
}

/**
 * The identity of a process on Windows. Node can read no start time there, and each signal kills at
 * once. A process therefore listens on a named pipe with a random name, which the system removes
 * when the process ends. Bytes on the pipe ask the process to stop. By default, only the pipe's
 * owner and administrators may write to it.
 */
import { randomUUID } from "node:crypto";
import { closeSync, openSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { hasCode } from "@sagong/base";

let ownToken: string | undefined;

/** The random part of the name of this process's pipe. The first call creates the pipe. */
export function openOwnPipe(): string {
  if (ownToken !== undefined) return ownToken;
  ownToken = randomUUID();
  createServer((socket) => {
    socket.unref().on("error", () => socket.destroy()); // A check closes the pipe at once.
    socket.once("data", () => {
      // Without a listener, SIGTERM ends the process on other systems, too.
      if (!process.emit("SIGTERM", "SIGTERM")) process.kill(process.pid);
    });
  })
    .listen({ path: pipePath(process.pid, ownToken), exclusive: true })
    .unref();
  return ownToken;
}

export function hasPipe(pid: number, token: string): boolean {
  try {
    closeSync(openSync(pipePath(pid, token), "r"));
    return true;
  } catch (error) {
    return !hasCode(error, "ENOENT"); // A busy pipe exists, and so does one of another user.
  }
}

/** Returns false if the pipe is gone or busy. A busy process has not yet accepted earlier clients. */
export function sendStopRequest(pid: number, token: string): boolean {
  try {
    writeFileSync(pipePath(pid, token), "stop", { flag: "r+" });
    return true;
  } catch (error) {
    if (hasCode(error, "ENOENT", "EBUSY")) return false;
    throw error;
  }
}

/** The token comes from a file, so it is encoded: it must not lead out of the folder of pipes. */
function pipePath(pid: number, token: string): string {
  return `\\\\.\\pipe\\sagong-${pid}-${encodeURIComponent(token)}`;
}

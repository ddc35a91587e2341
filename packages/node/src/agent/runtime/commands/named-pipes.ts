/**
 * Named pipes between the agent and a process. Node's own pipes to child processes are sockets,
 * which programs cannot open by name: `cat /dev/stdin` and `echo >/dev/stderr` would fail.
 */
import { execFile } from "node:child_process";
import { chownSync, closeSync, constants, mkdtempSync, openSync } from "node:fs";
import { Socket } from "node:net";
import { promisify } from "node:util";
import type { Clock, Timer } from "@sagong/base";
import { IS_LINUX, removeTreeSync } from "@sagong/base/real";
import type { ProcessUser } from "../model/container-state.ts";

const makeFifos = promisify(execFile);

/** One direction of a stream: a descriptor for the process, and a stream for the agent. */
export interface ProcessPipe {
  readonly fd: number;
  readonly stream: Socket;
  /** The descriptor behind `stream`. */
  readonly streamFd: number;
}

export type PipeName = "stdin" | "stdout" | "stderr";

/**
 * Opens one pipe per name, in order. The caller must close the descriptors after passing them to
 * the process. No files remain in `folder`.
 */
export async function openPipes(
  names: readonly PipeName[],
  { folder, user }: { readonly folder: string; readonly user: ProcessUser | undefined },
): Promise<readonly ProcessPipe[]> {
  const place = mkdtempSync(`${folder}/pipes-`);
  try {
    const paths = names.map((name) => `${place}/${name}`);
    await makeFifos("mkfifo", ["-m", "600", ...paths]);
    return names.map((name, index) => {
      const path = paths[index] ?? "";
      // The process may open a pipe again by name, for example /dev/stdout.
      if (user) chownSync(path, user.uid, user.gid);
      return openPipe(path, name === "stdin");
    });
  } finally {
    removeTreeSync(place);
  }
}

/** Maximum time that a program waits when it opens stdin after the input has ended. */
const LATE_READER_MS = 100;

/**
 * Delivers EOF to a program that opens /dev/stdin after the input has ended. Opening a named pipe
 * blocks until there is a writer, and no writer is left. This function therefore opens and closes
 * the pipe for writing periodically until the process has exited. The process's side of the pipe
 * must be open, and is closed afterwards. Linux only: on other systems, /dev/fd does not reopen the
 * pipe.
 */
export function sendEofToLateReaders(
  { fd, stream }: ProcessPipe,
  { clock, exited }: { readonly clock: Clock; readonly exited: Promise<unknown> },
): void {
  let timer: Timer | undefined;
  let hasExited = false;
  const openAndCloseWriter = (): void => {
    if (hasExited) return;
    closeSync(openSync(`/dev/fd/${fd}`, constants.O_WRONLY | constants.O_NONBLOCK));
    timer = clock.schedule(LATE_READER_MS, openAndCloseWriter);
  };
  if (IS_LINUX) stream.once("close", openAndCloseWriter);
  void exited.then(() => {
    hasExited = true;
    timer?.cancel();
    closeSync(fd);
  });
}

function openPipe(path: string, isInput: boolean): ProcessPipe {
  const { O_RDWR, O_RDONLY, O_WRONLY, O_NONBLOCK } = constants;
  // `hold` keeps both ends open, so that the next two calls do not block. The process's end must be
  // in blocking mode, as programs expect.
  const hold = openSync(path, O_RDWR | O_NONBLOCK);
  const fd = openSync(path, isInput ? O_RDONLY : O_WRONLY);
  const own = openSync(path, (isInput ? O_WRONLY : O_RDONLY) | O_NONBLOCK);
  closeSync(hold);
  const stream = new Socket({ fd: own, readable: !isInput, writable: isInput });
  return { fd, stream, streamFd: own };
}

/**
 * Writes to a socket with one system call, without the queue, the request object and the callbacks
 * of a stream. The stream gets only the bytes that the kernel has no room for. With TLS, and on
 * systems whose sockets have no file descriptor, it gets all bytes.
 *
 * W1 bytes leave in the order of the calls, also if the owner calls `socket.write` in between.
 * W2 a failure is the socket's event `error`, as after `socket.write`.
 */
import { writeSync, writevSync } from "node:fs";
import type { Socket } from "node:net";
import { hasCode } from "../error-code.ts";

const NO_DESCRIPTOR = -1;

const writers = new WeakMap<Socket, SocketWriter>();

export class SocketWriter {
  readonly #socket: Socket;
  /** Undefined until the socket is connected. */
  #descriptor: number | undefined;
  #directBytes = 0;

  /** A socket can have only one writer. */
  constructor(socket: Socket) {
    this.#socket = socket;
    writers.set(socket, this);
  }

  /**
   * Use this instead of `socket.bytesWritten`, which does not count bytes that bypassed the stream.
   */
  static bytesWritten(socket: Socket): number {
    const writer = writers.get(socket);
    return socket.bytesWritten + (writer ? writer.#directBytes : 0);
  }

  /** Writes a text that has one character per byte. */
  writeLatin1(text: string): void {
    let written = 0;
    try {
      const descriptor = this.#usableDescriptor();
      if (descriptor !== NO_DESCRIPTOR) written = writeSync(descriptor, text, null, "latin1");
    } catch (error) {
      if (this.#destroyOnFailure(error)) return;
    }
    this.#directBytes += written;
    if (written < text.length) this.#socket.write(text.slice(written), "latin1");
  }

  /**
   * Writes the parts one after the other. They must not change until the socket has sent them.
   * Returns true if the kernel has taken them and all earlier bytes.
   */
  write(parts: readonly Uint8Array[]): boolean {
    let written = 0;
    try {
      const descriptor = this.#usableDescriptor();
      if (descriptor !== NO_DESCRIPTOR) written = writeParts(descriptor, parts);
    } catch (error) {
      if (this.#destroyOnFailure(error)) return false;
    }
    this.#directBytes += written;
    const isDirect = written > 0;
    let isCorked = false;
    for (const part of parts) {
      if (written < part.length) {
        if (!isCorked) this.#socket.cork();
        isCorked = true;
        this.#socket.write(written > 0 ? part.subarray(written) : part);
      }
      written -= part.length;
    }
    if (isCorked) this.#socket.uncork();
    return isDirect && !isCorked;
  }

  /**
   * Returns the file descriptor, unless bytes are waiting in the stream. A writable socket has not
   * closed its descriptor, so the number cannot belong to another file yet.
   */
  #usableDescriptor(): number {
    const socket = this.#socket;
    if (!socket.writable || socket.connecting || socket.writableLength > 0) return NO_DESCRIPTOR;
    return (this.#descriptor ??= descriptorOf(socket));
  }

  /** Destroys the socket, unless the error only says that the kernel has no room at the moment. */
  #destroyOnFailure(error: unknown): boolean {
    if (hasCode(error, "EAGAIN", "ENOBUFS")) return false;
    this.#socket.destroy(error instanceof Error ? error : new Error(String(error)));
    return true;
  }
}

function writeParts(descriptor: number, parts: readonly Uint8Array[]): number {
  const first = parts[0];
  if (first && parts.length === 1) return writeSync(descriptor, first, 0, first.length);
  return writevSync(descriptor, parts);
}

function descriptorOf(socket: Socket): number {
  // A TLS socket has a descriptor too, but it expects encrypted bytes.
  if ("encrypted" in socket) return NO_DESCRIPTOR;
  const handle: unknown = Reflect.get(socket, "_handle");
  const descriptor = typeof handle === "object" && handle !== null && "fd" in handle && handle.fd;
  return typeof descriptor === "number" && descriptor >= 0 ? descriptor : NO_DESCRIPTOR;
}

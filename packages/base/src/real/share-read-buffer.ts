/**
 * Lets a socket read into a buffer that all sockets share. By default Node.js allocates 64 KiB for
 * each read, shrinks them, and passes them through a stream. For a short message this costs as much
 * as the system call.
 *
 * Node.js offers such reads as the option `onread`, but not for accepted sockets. This file sets the
 * same fields as the option. If a version of Node.js lacks them, the socket reads as usual.
 *
 * R1 the socket remains a stream: its events, `pause`, `unshift` and `pipe` work as before.
 * R2 listeners get a copy, which they may keep. A short one is a part of Node's pool of buffers.
 */
import type { Socket } from "node:net";

/** The largest read of Node.js. */
const READ_BYTES = 64 * 1024;

let shared: Buffer | undefined;

/**
 * Switches a connected socket to the shared buffer. Returns false if the socket is left unchanged,
 * as with TLS.
 */
export function shareReadBuffer(socket: Socket): boolean {
  const handle: unknown = Reflect.get(socket, "_handle");
  const fields = Object.getOwnPropertySymbols(socket);
  const bufferField = fields.find(({ description }) => description === "kBuffer");
  const callbackField = fields.find(({ description }) => description === "kBufferCb");
  if ("encrypted" in socket || !supportsUserBuffer(handle) || !bufferField || !callbackField)
    return false;
  if (Reflect.get(socket, bufferField) !== null) return false; // The socket already has a buffer.
  const buffer = (shared ??= Buffer.allocUnsafeSlow(READ_BYTES));
  Reflect.set(socket, bufferField, buffer);
  Reflect.set(socket, callbackField, (length: number): boolean => {
    const bytes = Buffer.allocUnsafe(length);
    bytes.set(new Uint8Array(buffer.buffer, 0, length));
    // Bytes that wait in the stream come first. The stream also stops the reads when it is full.
    if (socket.readableFlowing !== true || socket.readableLength > 0) return socket.push(bytes);
    socket.emit("data", bytes);
    return true;
  });
  handle.useUserBuffer(buffer);
  return true;
}

function supportsUserBuffer(handle: unknown): handle is { useUserBuffer(buffer: Buffer): void } {
  return typeof handle === "object" && handle !== null && "useUserBuffer" in handle;
}

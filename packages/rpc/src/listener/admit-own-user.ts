/** Keeps other accounts of the machine from a loopback port that needs no credentials without TLS. */
import { connect, type Socket } from "node:net";
import { type Clock, errorText } from "@sagong/base";
import { isFromOwnUser } from "@sagong/base/real";
import { readUntil } from "./read-until.ts";

/** The first byte of every TLS connection: a record of type handshake (RFC 8446 §5.1). Never the start of HTTP. */
export const TLS_HANDSHAKE = 0x16;

const REFUSAL =
  "this port accepts plain connections only from the user who runs the cluster; use that account, or TLS with a certificate of the store";
/** A request for health or metrics, up to its last header. Monitoring usually has an account of its own. */
const PUBLIC_REQUEST =
  /^GET \/(?:metrics|health|livez|readyz|version)(?:\?[\w=&]*)? HTTP\/1\.[01]\r\n(?:[^\r\n]+\r\n)*(?=\r\n)/;
const HEAD_BYTES_MAX = 8 * 1024;
/** Time for a refused client to read the reason. */
const REFUSED_MS = 1_000;

/**
 * Calls `onAdmitted` for a TLS connection, and for a plain one from this process's user or from
 * root. The socket then still has all its bytes. Other clients get health and metrics, or the
 * reason for the refusal in their protocol.
 */
export function admitOwnUser(socket: Socket, clock: Clock, onAdmitted: () => void): void {
  const refuse = (first: Buffer, reason: string): void => {
    const timer = clock.schedule(REFUSED_MS, () => socket.destroy());
    socket.once("close", () => timer.cancel());
    socket.resume().end(formatRefusal(first, reason));
  };
  readUntil(socket, {
    tell: (bytes) => (isIncompleteGet(bytes) ? undefined : bytes[0]),
    onTold: (byte, first) => {
      socket.unshift(first);
      if (byte === TLS_HANDSHAKE) return onAdmitted();
      const [request] = PUBLIC_REQUEST.exec(first.toString("latin1")) ?? [];
      isFromOwnUser(socket).then(
        (isOwn) => {
          if (socket.destroyed) return;
          if (isOwn) onAdmitted();
          else if (request === undefined) refuse(first, REFUSAL);
          else answerOnce(socket, request);
        },
        (error: unknown) => refuse(first, `cannot find the client's user: ${errorText(error)}`),
      );
    },
    clock,
  });
}

/** The headers of a request may arrive in several packets. */
function isIncompleteGet(bytes: Buffer): boolean {
  if (bytes.length > HEAD_BYTES_MAX) return false;
  const text = bytes.toString("latin1");
  return "GET /".startsWith(text.slice(0, 5)) && !/\n\r?\n/.test(text);
}

/** Repeats the request on a connection of this user, so that no other byte of the client reaches the server. */
function answerOnce(socket: Socket, request: string): void {
  const own = connect({ host: socket.localAddress, port: socket.localPort ?? 0 });
  own.write(`${request}connection: close\r\n\r\n`, "latin1");
  socket.allowHalfOpen = true;
  socket.resume().once("close", () => own.destroy());
  own.on("error", () => socket.destroy()).once("end", () => socket.destroySoon());
  own.pipe(socket);
}

function formatRefusal(first: Buffer, reason: string): Buffer {
  if (first.toString("latin1", 0, 4) !== "PRI ")
    return Buffer.from(`HTTP/1.1 403 Forbidden\r\nconnection: close\r\n\r\n${reason}\n`);
  // An empty SETTINGS frame, and GOAWAY with INADEQUATE_SECURITY (RFC 9113 §6.5, §6.8).
  const text = Buffer.from(reason);
  const frames = Buffer.from("000000040000000000" + "000000070000000000000000000000000c", "hex");
  frames.writeUIntBE(8 + text.length, 9, 3);
  return Buffer.concat([frames, text]);
}

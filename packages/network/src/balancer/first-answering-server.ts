/**
 * Chooses the server for a new TLS connection. A server that starts, stops or hangs can accept a
 * connection and never answer. The client's hello contains no request, so it is safe to send it to
 * the next server, too. The first server that answers gets the connection.
 */
import { once } from "node:events";
import type { Socket } from "node:net";
import { type Clock, sleep } from "@sagong/base";

/** Opens a connection to one server. Resolves with undefined if that fails. */
export type ConnectToServer = () => Promise<Socket | undefined>;

/** Time after which the next server also gets the hello. */
const NEXT_SERVER_MS = 2_000;
/** A hello has 2 kB. */
const HELLO_BYTES_MAX = 128 * 1_024;

/**
 * Resolves with a socket that has received the client's bytes so far. Its answer is still unread.
 * Resolves with undefined if the client has left, or if all servers have closed their connections.
 */
export async function firstAnsweringServer(
  client: Socket,
  servers: readonly ConnectToServer[],
  clock: Clock,
): Promise<Socket | undefined> {
  const hello: Buffer[] = [];
  let helloBytes = 0;
  const waiting = new Set<Socket>();
  const over = new AbortController();
  let chosen: Socket | undefined;

  const forward = (chunk: Buffer): void => {
    helloBytes += chunk.length;
    if (helloBytes > HELLO_BYTES_MAX) return finish();
    hello.push(chunk);
    for (const socket of waiting) socket.write(chunk);
  };
  const finish = (): void => {
    client.pause().off("data", forward).off("end", finish).off("close", finish);
    over.abort(new Error("over"));
    for (const socket of waiting) if (socket !== chosen) socket.destroy();
  };
  const tryServer = async (connect: ConnectToServer): Promise<void> => {
    const socket = await connect();
    if (!socket || over.signal.aborted) return void socket?.destroy();
    waiting.add(socket);
    for (const chunk of hello) socket.write(chunk);
    await new Promise((resolve) => socket.once("readable", resolve).once("close", resolve));
    waiting.delete(socket);
    if (socket.destroyed || socket.readableLength === 0) return void socket.destroy();
    chosen = socket;
    finish();
  };

  client.on("data", forward).once("end", finish).once("close", finish);
  const attempts: Promise<void>[] = [];
  for (const connect of servers) {
    if (over.signal.aborted) break;
    const attempt = tryServer(connect);
    attempts.push(attempt);
    await Promise.race([attempt, sleep(clock, NEXT_SERVER_MS, over.signal)]);
  }
  if (!over.signal.aborted) await Promise.race([Promise.all(attempts), once(over.signal, "abort")]);
  finish();
  return chosen;
}

/**
 * Connects to a port of a pod with its own network. Most servers listen on the pod's address. A
 * server that only listens on the pod's loopback interface is reached through a process inside the
 * pod's network.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect, Socket } from "node:net";
import type { Duplex } from "node:stream";
import { hasCode } from "@sagong/base";
import { connectError } from "../dial-error.ts";

export interface PodPort {
  /** Addresses of the pod. */
  readonly ips: readonly string[];
  readonly port: number;
  /** Returns a command that runs `command` in the pod's network. */
  readonly within: (command: readonly string[]) => readonly string[];
}

/**
 * Script that connects, sends the socket or an error code to its parent, and ends. A socket stays in
 * the network in which it was created. It is paused, so that all its data is left for the parent.
 */
const CONNECTOR = `
const [port] = process.argv.slice(1);
const socket = require("node:net").connect({ host: "localhost", port }).pause();
const end = () => process.disconnect();
socket.once("error", (error) => process.send(error.code || "EIO", end));
socket.once("connect", () => process.send("connected", socket, end));`;

/** Rejects with `RuntimeError` and Go's text. */
export async function connectInNamespace({ ips, port, within }: PodPort): Promise<Duplex> {
  for (const host of ips) {
    try {
      const socket = connect({ host, port, allowHalfOpen: true, noDelay: true });
      await once(socket, "connect");
      return socket;
    } catch (error) {
      if (!hasCode(error, "ECONNREFUSED")) throw connectError(error, `${host}:${port}`);
    }
  }
  try {
    return await connectThroughChild(
      within([process.execPath, "-e", CONNECTOR, "--", String(port)]),
    );
  } catch (error) {
    throw connectError(error, `localhost:${port}`);
  }
}

function connectThroughChild([program = "", ...args]: readonly string[]): Promise<Socket> {
  const child = spawn(program, args, { stdio: ["ignore", "ignore", "ignore", "ipc"] });
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => reject(new Error(`${program} ended with exit code ${code}`)));
    child.once("message", (code: string, socket) => {
      if (!(socket instanceof Socket)) return reject(Object.assign(new Error(code), { code }));
      socket.allowHalfOpen = true;
      resolve(socket.setNoDelay());
    });
  });
}

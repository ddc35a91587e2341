/**
 * Connects to a port of a pod with its own network. Most servers listen on the pod's address. A
 * server that only listens on the pod's loopback interface is reached through a process inside the
 * pod's network.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { Duplex } from "node:stream";
import { hasCode } from "@sagong/base";
import { connectError } from "../dial-error.js";

export interface PodPort {
  /** Addresses of the pod. */
  readonly ips: readonly string[];
  readonly port: number;
  /** Returns a command that runs `command` in the pod's network. */
  readonly within: (command: readonly string[]) => readonly string[];
}

/**
 * Script that connects and forwards the data. It reports success or an error code on a separate
 * stream.
 */
const RELAY = `
const [port] = process.argv.slice(1);
const socket = require("node:net").connect({ host: "localhost", port, allowHalfOpen: true });
const report = (text) => require("node:fs").writeSync(3, text);
socket.once("error", (error) => report(error.code || "EIO"));
socket.once("connect", () => {
  report("connected");
  process.stdin.pipe(socket).pipe(process.stdout);
});`;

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
  const [program = "", ...args] = within([process.execPath, "-e", RELAY, "--", String(port)]);
  const child = spawn(program, args, { stdio: ["pipe", "pipe", "ignore", "pipe"] });
  const [input, output, , report] = child.stdio;
  const failed = once(child, "error").then(([error]) => error as Error);
  const said = Promise.race([once(report as NodeJS.ReadableStream, "data").then(String), failed]);
  const answer = await said;
  if (answer === "connected") return Duplex.from({ writable: input, readable: output });
  child.kill();
  const error =
    answer instanceof Error ? answer : Object.assign(new Error(answer), { code: answer });
  throw connectError(error, `localhost:${port}`);
}

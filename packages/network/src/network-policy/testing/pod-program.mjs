// @ts-check
/**
 * The program in the pods of the tests. It listens on some ports over TCP and UDP, and connects to
 * the address in each line of its input. The source port identifies a connection. The program ends
 * with its input.
 */
import { createSocket } from "node:dgram";
import { connect, createServer } from "node:net";
import { createInterface } from "node:readline";

const ports = process.argv.slice(2).map(Number);
/** Long enough to fill the header of any protocol that this payload is parsed as. */
const GREETING = "hello, pod. hello, pod.";

/** @param {unknown} line */
const printLine = (line) => process.stdout.write(`${JSON.stringify(line)}\n`);

for (const port of ports) {
  const server = createServer((socket) => {
    const { remotePort, remoteAddress } = socket;
    socket.on("error", () => undefined); // Its other end says what happened.
    socket.on("data", (data) => {
      printLine({ heard: remotePort, from: remoteAddress, text: String(data) });
      socket.write(data);
    });
  });
  await new Promise((resolve) => server.listen(port, "::", () => resolve(undefined)));
  const socket = createSocket("udp6");
  socket.on("message", (data, { port: from, address }) =>
    printLine({ heard: from, from: address, text: String(data) }),
  );
  await new Promise((resolve) => socket.bind(port, "::", () => resolve(undefined)));
}

/** @type {Map<number, import("node:net").Socket>} */
const open = new Map();

const input = createInterface({ input: process.stdin });
input.on("close", () => process.exit());
input.on("line", (line) => {
  const { over, at, from, to, port, text = GREETING } = JSON.parse(line);
  if (over === "UDP") {
    const socket = createSocket(to.includes(":") ? "udp6" : "udp4");
    socket.on("error", (error) => printLine({ failed: from, error: error.message }));
    socket.bind(from, at, () => socket.send(text, port, to, () => socket.close()));
    return;
  }
  const known = open.get(from);
  if (known) return known.write(text);
  const socket = connect({ host: to, port, localAddress: at, localPort: from });
  open.set(from, socket);
  socket.on("connect", () => socket.write(text));
  socket.on("error", (error) => printLine({ failed: from, error: error.message }));
});
printLine({ ready: true });

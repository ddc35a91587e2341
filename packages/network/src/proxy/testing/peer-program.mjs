/**
 * A program that listens and connects inside a test's network. `network-peer.ts` controls it with
 * lines of JSON. A server answers each message with its name and the client's address. Written in
 * plain JavaScript so that it starts quickly.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect, createServer, isIPv6 } from "node:net";
import { createInterface } from "node:readline";

const RESEND_MS = 200;

const held = new Map();

async function handleRequest(request) {
  switch (request.do) {
    case "serve":
      await serve(request.name, request.at, request.answersOnce);
      return [];
    case "ask": {
      const { at, count, patienceMs } = request;
      return Promise.all(Array.from({ length: count }, () => probeOnce(at, patienceMs)));
    }
    case "hold": {
      const socket = await open(request.at, request.patienceMs);
      socket.unref(); // The program ends with its input.
      held.set(request.name, socket);
      return [await sendAndReadAddresses(socket, request.patienceMs)];
    }
    case "talk": {
      const socket = held.get(request.name);
      if (!socket) throw new Error(`nothing is held as ${request.name}`);
      // A datagram or its answer is lost if the proxy moves the client at that moment.
      using _ = "send" in socket ? setInterval(() => socket.send("?"), RESEND_MS) : undefined;
      return [await sendAndReadAddresses(socket, request.patienceMs)];
    }
  }
}

async function serve(name, { protocol, address, port }, answersOnce) {
  if (protocol === "UDP") {
    const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
    socket[answersOnce ? "once" : "on"]("message", (_, client) => {
      socket.send(`${name} ${client.address}`, client.port, client.address);
    });
    socket.bind(port, address);
    await once(socket, "listening");
    socket.unref();
    return;
  }
  const server = createServer((socket) => {
    socket.unref().on("error", () => {}); // The client has left.
    socket.on("data", () => socket.write(`${name} ${socket.remoteAddress}`));
  });
  server.listen(port, address);
  await once(server, "listening");
  server.unref();
}

async function probeOnce(at, patienceMs) {
  try {
    const socket = await open(at, patienceMs);
    const answer = await sendAndReadAddresses(socket, patienceMs);
    if ("destroy" in socket) socket.destroy();
    else socket.close();
    return answer;
  } catch (error) {
    return { fault: codeOf(error) };
  }
}

async function open({ protocol, address, port }, patienceMs) {
  if (protocol === "UDP") {
    const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
    socket.connect(port, address);
    await once(socket, "connect");
    return socket;
  }
  const socket = connect({ port, host: address });
  await withTimeout(once(socket, "connect"), patienceMs, () => socket.destroy());
  return socket;
}

/** Sends a message and returns the two addresses in the server's answer. */
async function sendAndReadAddresses(socket, patienceMs) {
  try {
    const said = once(socket, "destroy" in socket ? "data" : "message");
    if ("destroy" in socket) socket.write("?");
    else socket.send("?");
    const [words] = await withTimeout(said, patienceMs, () => {});
    const [server = "", client = ""] = String(words).split(" ");
    return { server, client };
  } catch (error) {
    return { fault: codeOf(error) };
  }
}

function withTimeout(promise, patienceMs, giveUp) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      reject(Object.assign(new Error("no answer"), { code: "NO_ANSWER" }));
      giveUp();
    }, patienceMs);
    promise.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

function codeOf(error) {
  return error instanceof Error && "code" in error ? String(error.code) : String(error);
}

for await (const line of createInterface({ input: process.stdin })) {
  const { id, ...request } = JSON.parse(line);
  handleRequest(request).then(
    (answers) => process.stdout.write(`${JSON.stringify({ id, answers })}\n`),
    (error) => process.stdout.write(`${JSON.stringify({ id, error: String(error) })}\n`),
  );
}

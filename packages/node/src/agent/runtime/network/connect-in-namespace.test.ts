import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { text as readText } from "node:stream/consumers";
import { expect, it } from "vitest";
import { connectInNamespace } from "./connect-in-namespace.ts";

const within = (command: readonly string[]): readonly string[] => command;

it("a connection to a pod's loopback address delivers early data, and can be half-closed", async () => {
  const pod = createServer({ allowHalfOpen: true }, (socket) => socket.end("greeting"));
  await once(pod.listen(0, "127.0.0.1"), "listening");
  const { port } = pod.address() as AddressInfo; // The server listens on a port.
  const accepted = once(pod, "connection");
  const connection = await connectInNamespace({ ips: [], port, within });
  const chunks: Buffer[] = [];
  connection.on("data", (chunk: Buffer) => chunks.push(chunk));
  await once(connection, "end");
  expect(Buffer.concat(chunks).toString()).toBe("greeting");
  connection.end("answer");
  expect(await readText((await accepted)[0])).toBe("answer");
  await once(pod.close(), "close");
  await expect(connectInNamespace({ ips: [], port, within })).rejects.toThrow(
    `dial tcp localhost:${port}: connect: connection refused`,
  );
});

it("a connection fails if the pod's network cannot be entered", async () => {
  const failing = (): readonly string[] => [process.execPath, "-e", "process.exit(3)"];
  await expect(connectInNamespace({ ips: [], port: 80, within: failing })).rejects.toThrow(
    "ended with exit code 3",
  );
});

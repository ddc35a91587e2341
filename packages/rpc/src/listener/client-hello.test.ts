import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { connect } from "node:tls";
import { expect, it } from "vitest";
import { hasServerName } from "./client-hello.ts";

/** The first message of Node's own client. */
async function captureClientHello(servername: string): Promise<Buffer> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo; // A listening TCP server has this type of address.
  const client = connect({ port, host: "127.0.0.1", servername });
  client.on("error", () => {});
  const [socket] = await once(server, "connection");
  const [bytes] = await once(socket, "data");
  client.destroy();
  server.close();
  return bytes;
}

/** Splits a message into TLS records of `size` bytes. */
function splitIntoRecords(bytes: Buffer, size: number): Buffer {
  const message = bytes.subarray(5);
  const records: Buffer[] = [];
  for (let at = 0; at < message.length; at += size) {
    const part = message.subarray(at, at + size);
    records.push(Buffer.of(0x16, 3, 1, 0, part.length), part);
  }
  return Buffer.concat(records);
}

it.each([
  ["web.test", true],
  ["", false],
])("detects whether a ClientHello for %j has a server name: %s", async (name, isNamed) => {
  const bytes = await captureClientHello(name);
  for (const form of [bytes, splitIntoRecords(bytes, 50)]) {
    expect(hasServerName(form)).toBe(isNamed);
    for (let end = 0; end < form.length; end++) {
      expect(hasServerName(form.subarray(0, end))).toBeUndefined();
    }
  }
});

it("returns false at once for bytes that are not a valid ClientHello", () => {
  expect(hasServerName(Buffer.from("GET / HTTP/1.1\r\n"))).toBe(false);
  expect(hasServerName(Buffer.of(0x16, 3, 1, 0, 1, 2))).toBe(false);
  expect(hasServerName(Buffer.of(0x16, 3, 1, 0, 6, 1, 0, 0, 2, 3, 3))).toBe(false);
  const endless = Buffer.concat([Buffer.of(0x16, 3, 1, 0xff, 0xff, 1), Buffer.alloc(20_000, 1)]);
  expect(hasServerName(endless)).toBe(false);
});

import { once } from "node:events";
import { closeSync, fstatSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { buffer, text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished } from "vitest";
import { SocketWriter } from "./socket-writer.ts";
import { patternBytes } from "./testing/pattern-bytes.ts";
import { socketPair } from "./testing/socket-pair.ts";

/** More bytes than the kernel accepts for a socket whose other end does not read. */
const MANY = Buffer.from(patternBytes(1, 24 * 1024 * 1024));

async function openWriter() {
  const { accepted: socket, client } = await socketPair();
  onTestFinished(() => {
    socket.destroy();
    client.destroy();
  });
  return { socket, client, writer: new SocketWriter(socket) };
}

describe("SocketWriter", () => {
  it("bypasses the stream when writing, and counts those bytes", async () => {
    const { socket, client, writer } = await openWriter();
    writer.writeLatin1("caf\xe9");
    writer.write([Uint8Array.of(1), Uint8Array.of(2, 3)]);
    writer.write([]);
    expect([socket.bytesWritten, SocketWriter.bytesWritten(socket)]).toEqual([0, 7]);
    socket.end();
    expect([...(await buffer(client))]).toEqual([99, 97, 102, 0xe9, 1, 2, 3]);
  });

  it.each<[string, (writer: SocketWriter) => void]>([
    ["one part", (writer) => writer.write([MANY])],
    ["a string", (writer) => writer.writeLatin1(MANY.toString("latin1"))],
    [
      "several parts",
      (writer) => writer.write([MANY.subarray(0, 5), MANY.subarray(5, -9), MANY.subarray(-9)]),
    ],
    [
      "many writes",
      (writer) => {
        for (let at = 0; at < MANY.length; at += 4_096)
          writer.write([MANY.subarray(at, at + 4_096)]);
      },
    ],
  ])("keeps the write order when the kernel buffer has no room for %s", async (_, writeMany) => {
    const { socket, client, writer } = await openWriter();
    writeMany(writer);
    expect(socket.writableLength).toBeGreaterThan(0);
    const received = buffer(client);
    writer.writeLatin1("a");
    socket.write("b");
    await once(socket, "drain");
    writer.write([Buffer.from("c")]);
    expect(SocketWriter.bytesWritten(socket)).toBe(MANY.length + 3);
    socket.end();
    expect((await received).equals(Buffer.concat([MANY, Buffer.from("abc")]))).toBe(true);
  });

  it("says that the kernel has the bytes only while the stream holds none", async () => {
    const { writer } = await openWriter();
    const writes = [[Uint8Array.of(1)], [MANY], [Uint8Array.of(2)], []];
    expect(writes.map((parts) => writer.write(parts))).toEqual([true, false, false, false]);
  });

  it("does not write ahead of the bytes that a corked socket has buffered", async () => {
    const { socket, client, writer } = await openWriter();
    socket.cork();
    socket.write("a");
    writer.writeLatin1("b");
    socket.end();
    expect(await text(client)).toBe("ab");
  });

  it("reports a broken connection as the socket's error", async () => {
    const { socket, client, writer } = await openWriter();
    const failed = once(socket, "error");
    client.resetAndDestroy();
    while (!socket.destroyed) {
      writer.writeLatin1("a");
      await new Promise(setImmediate);
    }
    expect(await failed).toMatchObject([{ code: expect.stringMatching(/^(?:ECONNRESET|EPIPE)$/) }]);
  });

  it("does not write to a file that reuses the closed socket's descriptor", async () => {
    const { socket, writer } = await openWriter();
    const folder = mkdtempSync(`${tmpdir()}/sagong-writer-`);
    writer.writeLatin1("a");
    socket.destroy();
    const files = Array.from({ length: 20 }, (_, i) => openSync(`${folder}/${i}`, "w"));
    writer.writeLatin1("b");
    writer.write([Buffer.from("c")]);
    const sizes = files.map((file) => fstatSync(file).size);
    for (const file of files) closeSync(file);
    rmSync(folder, { recursive: true });
    expect(new Set(sizes)).toEqual(new Set([0]));
  });
});

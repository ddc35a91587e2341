/**
 * Floods both client and server. If a peer repeats anything without end, the connection eventually
 * answers ENHANCE_YOUR_CALM. Until then, the connection sends no more than it received. Floods that
 * only affect servers (rapid reset, endless streams) are in `connection/floods.test.ts`.
 */
import { concatBytes } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../src/http2/frames/error-code.ts";
import { DEFAULT_LIMITS } from "../../src/http2/connection/limits.ts";
import { RawClient } from "../../src/http2/testing/raw-client.ts";
import {
  ACK,
  continuation,
  data,
  END_HEADERS,
  END_STREAM,
  frame,
  goaway,
  headers,
  PADDED,
  ping,
  priority,
  REQUEST_BLOCK,
  rstStream,
  settings,
  SETTINGS_ACK,
  Type,
  unknownFrame,
  windowUpdate,
} from "../support/frame-bytes.ts";
import { RawServer } from "../support/raw-server.ts";
import { SUBJECTS, type TestSession, reactionOf } from "../support/subject.ts";

/** Sent at once, this many frames exceed every allowance of DEFAULT_LIMITS. */
const FRAMES = 25_000;

interface Flood {
  readonly name: string;
  readonly role?: TestSession["role"];
  readonly frame: (id: number) => Uint8Array;
}

const FLOODS: readonly Flood[] = [
  { name: "PING (CVE-2019-9512)", frame: () => ping() },
  { name: "answers to PING", frame: () => ping(ACK) },
  { name: "SETTINGS (CVE-2019-9515)", frame: () => settings() },
  { name: "answers to SETTINGS", frame: () => SETTINGS_ACK },
  { name: "PRIORITY (CVE-2019-9513)", frame: priority },
  { name: "PRIORITY of idle streams", frame: () => priority(0x7ffffff1) },
  { name: "WINDOW_UPDATE of the connection", frame: () => windowUpdate(0, 1) },
  { name: "WINDOW_UPDATE of a stream", frame: (id) => windowUpdate(id, 1) },
  { name: "empty DATA (CVE-2019-9518)", frame: (id) => data(id, 0) },
  {
    name: "DATA of padding alone",
    frame: (id) =>
      frame({
        type: Type.data,
        flags: PADDED,
        streamId: id,
        payload: [255, ...new Uint8Array(255)],
      }),
  },
  { name: "frames of unknown types", frame: unknownFrame },
  { name: "GOAWAY", role: "server", frame: () => goaway(0) },
  {
    name: "interim responses",
    role: "client",
    frame: () => headers(3, [0x48, 3, 0x31, 0x30, 0x33]),
  },
];

describe.each([...SUBJECTS])("floods against a %s", (subject) => {
  for (const flood of FLOODS.filter(({ role }) => role === undefined || role === subject.role)) {
    it(`${flood.name} end the connection`, () => {
      const talk = subject.connect();
      const id = talk.stream(talk.receiving);
      if (talk.role === "client" && flood.name === "interim responses") openSecondStream(talk);
      const one = flood.frame(id);
      const many = concatBytes(Array.from({ length: 100 }, () => one));
      let sentBytes = 0;
      for (let i = 0; i < FRAMES / 100 && !talk.isClosed; i++) {
        talk.send(many);
        sentBytes += many.length;
        // The endpoint answers each frame with at most two frames.
        expect(talk.frames.length).toBeLessThanOrEqual((sentBytes / one.length) * 2 + 1);
      }
      expect(reactionOf(talk)).toBe("connection: ENHANCE_YOUR_CALM");
    });
  }

  it("frames on a closed stream end the connection", () => {
    const talk = subject.connect();
    const id = talk.stream("closed by our RST_STREAM");
    const many = concatBytes(Array.from({ length: 100 }, () => rstStream(id)));
    for (let i = 0; i < FRAMES / 100 && !talk.isClosed; i++) talk.send(many);
    expect(reactionOf(talk)).toBe("connection: ENHANCE_YOUR_CALM");
  });

  it("2,730 window size changes in one SETTINGS frame end the connection", () => {
    const talk = subject.connect();
    talk.send(settings(...Array.from({ length: 2_730 }, (_, i) => [4, i] as const)));
    expect(reactionOf(talk)).toBe("connection: ENHANCE_YOUR_CALM");
  });

  it("endless CONTINUATION frames end the connection (CVE-2024-27316)", () => {
    for (const bytes of [0, 1, 16_384]) {
      const talk = subject.connect();
      talk.send(headers(talk.stream(talk.receiving), [], END_STREAM));
      const one = continuation(1, new Uint8Array(bytes).fill(0x82), 0);
      for (let i = 0; i < 1_000 && !talk.isClosed; i++) talk.send(one);
      expect(reactionOf(talk)).toBe("connection: ENHANCE_YOUR_CALM");
    }
  });
});

function openSecondStream(talk: TestSession): void {
  // The second stream, number 3, has no answer yet.
  if ("server" in talk && talk.server instanceof RawServer) talk.server.request();
  talk.forget();
}

describe("HPACK bombs", () => {
  const big = "x".repeat(4_000);
  /**
   * Adds one entry of 4 KB to the table, followed by as many references to it as fit into a block.
   */
  const bomb = (head: readonly number[]): readonly Uint8Array[] => {
    const entry = [0x40, 1, 0x61, 0x7f, 0xa1, 0x1e, ...Array.from(big, () => 0x78)];
    const references = new Uint8Array(16_384).fill(0xbe);
    return [
      headers(1, [...head, ...entry], 0),
      continuation(1, references, 0),
      continuation(1, references, 0),
      continuation(1, references),
    ];
  };

  it("a 50 KB block that expands to 200 MB gets 431 without expansion (CVE-2016-6581)", () => {
    const client = new RawClient().open();
    const before = process.cpuUsage();
    client.sendRaw(concatBytes(bomb(REQUEST_BLOCK)));
    expect(process.cpuUsage(before).user / 1_000).toBeLessThan(1_000);
    expect(client.fields(client.frames[0])).toEqual([":status: 431"]);
    expect(client.eventKinds).toEqual([]);
    expect(client.connection.isClosed).toBe(false);
  });

  it("a client resets the stream if the response is an HPACK bomb, and keeps the connection", () => {
    const server = new RawServer().open();
    server.request();
    server.clearReceived().send(...bomb([0x88]));
    expect(server.frames).toMatchObject([
      { kind: "rst-stream", streamId: 1, errorCode: ErrorCode.enhanceYourCalm },
    ]);
    const next = server.request();
    server.clearReceived().send(headers(next, [0x88, 0xbe], END_HEADERS | END_STREAM));
    expect(server.eventKinds).toEqual(["response"]);
  });

  it("a Huffman string expands to at most 8/5 of its size", () => {
    // The shortest code has 5 bits: 16,000 octets of "0" (00000) are 25,600 characters.
    const coded = new Uint8Array(16_000);
    const block = [...REQUEST_BLOCK, 0x00, 1, 0x61, 0xff, 0x81, 0x7c, ...coded];
    const client = new RawClient().open().sendRaw(headers(1, block, END_HEADERS | END_STREAM));
    expect(client.events).toMatchObject([{ kind: "request" }]);
    const [event] = client.events;
    const value = event?.kind === "request" ? event.fields.at(-1)?.value : "";
    expect(value).toBe("0".repeat(25_600));
  });
});

describe("peers that do not read", () => {
  it("a peer that sends PINGs and never reads fills its own buffers, not ours", () => {
    const client = new RawClient().open();
    const many = concatBytes(Array.from({ length: 100 }, () => ping()));
    let taken = 0;
    // Stops reading while too much output waits, like the real socket.
    for (let i = 0; i < 10_000 && client.connection.wantsInput; i++) {
      client.connection.receive(many);
      client.clock.advance(1_000);
      taken++;
    }
    const bytes = client.connection.takeOutput().reduce((sum, part) => sum + part.length, 0);
    expect(client.connection.isClosed).toBe(false);
    expect(taken).toBeLessThan(10_000);
    expect(bytes).toBeLessThan(DEFAULT_LIMITS.outputBytesMax + many.length);
  });

  it("the per-stream queue limit bounds the output for a peer that never opens its windows", () => {
    const client = new RawClient().open([{ id: 4, value: 0 }]);
    for (let i = 0; i < 100; i++) {
      client.request(2 * i + 1);
      client.connection.sendResponseHead(2 * i + 1, [{ name: ":status", value: "200" }], {
        endStream: false,
      });
      let sent = 0;
      // This writer respects backpressure.
      while (client.connection.send(2 * i + 1, new Uint8Array(1_000))) sent += 1_000;
      expect(sent).toBeLessThan(DEFAULT_LIMITS.queuedBytesMax);
    }
    expect(client.read().kinds).not.toContain("data");
  });
});

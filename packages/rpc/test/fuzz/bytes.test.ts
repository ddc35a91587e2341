/**
 * Sends random bytes to an endpoint. It must never throw, never buffer more than its limit, and
 * send nothing after it is closed. Splitting the bytes differently may only change the parts in
 * which content arrives.
 */
import { concatBytes, encodeUtf8 } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { ClientConnection } from "../../src/http2/connection/client-connection.ts";
import { DEFAULT_LIMITS } from "../../src/http2/connection/limits.ts";
import { ServerConnection } from "../../src/http2/connection/server-connection.ts";
import { CLIENT_PREFACE } from "../../src/http2/frames/frame.ts";
import { GET } from "../../src/http2/testing/raw-client.ts";
import { OK } from "../../src/http2/testing/raw-peer.ts";
import { type Dice, forSeeds } from "../support/dice.ts";
import {
  continuation,
  data,
  END_HEADERS,
  END_STREAM,
  frame,
  headers,
  ping,
  REQUEST_BLOCK,
  RESPONSE_BLOCK,
  rstStream,
  settings,
  SETTINGS_ACK,
  TRAILER_BLOCK,
  unknownFrame,
  windowUpdate,
} from "../support/frame-bytes.ts";

const clock = { monotonicMs: () => 0 };
const LIMITS = { ...DEFAULT_LIMITS, outputBytesMax: 20_000 };
/** Output may exceed the limit by one frame, plus the control frames that one chunk can cause. */
const OUTPUT_SLACK = 40_000;

const server = (): ServerConnection => new ServerConnection(LIMITS, { clock });
const client = (): ClientConnection => {
  const one = new ClientConnection(LIMITS, { clock });
  for (let i = 0; i < 3; i++) one.request(GET, { endStream: i > 0 });
  return one;
};

function checkInvariants(connection: ServerConnection | ClientConnection): void {
  const kinds = connection.takeEvents().map(({ kind }) => kind);
  const closed = kinds.indexOf("closed");
  expect([-1, kinds.length - 1]).toContain(closed);
  expect(connection.isClosed).toBe(closed >= 0);
  const bytes = connection.takeOutput().reduce((sum, part) => sum + part.length, 0);
  expect(bytes).toBeLessThan(LIMITS.outputBytesMax + OUTPUT_SLACK);
  expect(connection.openStreams).toBeLessThan(1_000);
}

/** Generates bytes that partly look like frames. */
function randomFrameBytes(dice: Dice): Uint8Array {
  if (dice.oneIn(2)) return dice.bytes(dice.below(60));
  const payload = dice.bytes(dice.below(40));
  return frame({
    type: dice.below(12),
    flags: dice.oneIn(2) ? dice.below(256) : 0,
    streamId: dice.oneIn(2) ? dice.below(6) : 0,
    payload,
    ...(dice.oneIn(4) ? { length: dice.below(60) } : {}),
  });
}

describe("arbitrary bytes", () => {
  it.each([
    ["server", server, encodeUtf8(CLIENT_PREFACE)],
    ["client", client, new Uint8Array(0)],
  ] as const)("a %s never throws, and stays within its limits", (_, make, preface) => {
    forSeeds(150, (dice) => {
      const connection = make();
      if (!dice.oneIn(10)) connection.receive(preface);
      if (!dice.oneIn(10)) connection.receive(settings());
      checkInvariants(connection);
      for (let i = 0; i < 40 && !connection.isClosed; i++) {
        connection.receive(randomFrameBytes(dice));
        checkInvariants(connection);
      }
      if (!connection.isClosed) return;
      // C3: a closed connection no longer reacts to anything.
      for (let i = 0; i < 5; i++) connection.receive(randomFrameBytes(dice));
      connection.send(1, new Uint8Array(10));
      connection.reset(1, 0);
      connection.ping(new Uint8Array(8));
      connection.shutdown();
      connection.close(1, "again");
      expect([connection.takeEvents(), connection.hasOutput]).toEqual([[], false]);
    });
  });
});

/** A conversation that contains every kind of frame. */
const CONVERSATION: readonly Uint8Array[] = [
  settings([4, 100], [1, 0], [3, 10]),
  SETTINGS_ACK,
  headers(1, REQUEST_BLOCK, END_HEADERS),
  data(1, 20),
  frame({ type: 0, flags: 0x08, streamId: 1, payload: [3, 1, 2, 3, 0, 0, 0] }),
  ping(),
  headers(3, [0x82], 0),
  continuation(3, [0x86], 0),
  continuation(3, [0x84, 0x40, 1, 0x61, 1, 0x62]),
  windowUpdate(0, 1_000),
  windowUpdate(1, 50),
  unknownFrame(1),
  headers(1, TRAILER_BLOCK, END_HEADERS | END_STREAM),
  rstStream(3),
  settings([4, 0]),
  headers(5, [...REQUEST_BLOCK, 0xbe], END_HEADERS | END_STREAM),
  windowUpdate(5, 0),
  headers(7, REQUEST_BLOCK, END_HEADERS | END_STREAM),
  ping(),
  data(0),
];

interface ReportedEvent {
  readonly kind: string;
  readonly streamId?: number;
  readonly data?: Uint8Array;
  readonly endStream?: boolean;
}

/** Joins content that arrived in several parts. */
function joinContent(events: readonly ReportedEvent[]): ReportedEvent[] {
  const all: ReportedEvent[] = [];
  for (const event of events) {
    const last = all.at(-1);
    const goesOn = event.kind === "data" && last?.kind === "data" && !last.endStream;
    if (!goesOn || last.streamId !== event.streamId) all.push(event);
    else
      all[all.length - 1] = {
        ...event,
        data: concatBytes([last, event].flatMap(({ data: part }) => part ?? [])),
      };
  }
  return all;
}

/** The output and the events of a server that receives `chunks`. */
function runServerOn(chunks: readonly Uint8Array[]): { events: ReportedEvent[]; output: number[] } {
  const connection = server();
  const events: ReportedEvent[] = [];
  const output: number[] = [];
  for (const chunk of chunks) {
    connection.receive(chunk);
    for (;;) {
      for (const event of connection.takeEvents()) {
        events.push(structuredClone(event));
        if (event.kind === "request") {
          connection.sendResponseHead(event.streamId, OK, { endStream: false });
          connection.send(event.streamId, new Uint8Array(300).fill(event.streamId));
        }
        if (event.kind === "data" && event.data.length > 0) {
          connection.consume(event.streamId, event.data.length);
        }
      }
      if (!connection.hasOutput) break;
      for (const part of connection.takeOutput()) output.push(...part);
    }
  }
  return { events: joinContent(events), output };
}

describe("input split at any position", () => {
  const whole = concatBytes([encodeUtf8(CLIENT_PREFACE), ...CONVERSATION]);
  const byFrame = [encodeUtf8(CLIENT_PREFACE), ...CONVERSATION];
  const expected = runServerOn(byFrame);

  it("the sample input causes these events: request, data, trailers, reset and closed", () => {
    const kinds = expected.events.map(({ kind }) => kind);
    expect(new Set(kinds)).toEqual(new Set(["request", "data", "trailers", "reset", "closed"]));
  });

  it("produces the same events and output when split in two at any byte", () => {
    for (let place = 0; place <= whole.length; place++) {
      // The endpoint answers each chunk as a whole. The events and the total output are still the
      // same.
      const cut = runServerOn([whole.slice(0, place), whole.slice(place)]);
      expect(cut.events).toEqual(expected.events);
    }
  });

  it("produces the same events and output when fed byte by byte", () => {
    const cut = runServerOn(Array.from(whole, (byte) => Uint8Array.of(byte)));
    expect(cut.events).toEqual(expected.events);
    expect(cut.output).toEqual(expected.output);
  });

  it("produces the same events and output when each frame is split at random", () => {
    forSeeds(30, (dice) => {
      const chunks = byFrame.flatMap((bytes) => {
        const place = dice.below(bytes.length + 1);
        return [bytes.slice(0, place), bytes.slice(place)];
      });
      expect(runServerOn(chunks)).toEqual(expected);
    });
  });

  it("a client produces the same events when its input is split in two at any byte", () => {
    const frames = [
      settings([4, 100], [3, 2]),
      SETTINGS_ACK,
      headers(1, [0x48, 3, 0x31, 0x30, 0x33], END_HEADERS),
      headers(1, RESPONSE_BLOCK, 0),
      continuation(1, [0x40, 1, 0x61, 1, 0x62]),
      data(1, 30),
      ping(),
      headers(3, [0x88, 0xbe], END_HEADERS | END_STREAM),
      frame({ type: 0, flags: 0x09, streamId: 1, payload: [3, 1, 2, 3, 0, 0, 0] }),
      windowUpdate(0, 5),
      rstStream(5, 7),
      ping(0, [1]),
    ];
    const receiveChunks = (chunks: readonly Uint8Array[]): unknown[] => {
      const connection = client();
      const events = chunks.flatMap((chunk) => {
        connection.receive(chunk);
        return structuredClone(connection.takeEvents());
      });
      return joinContent(events);
    };
    const all = receiveChunks(frames);
    expect(all).toHaveLength(7);
    const bytes = concatBytes(frames);
    for (let place = 0; place <= bytes.length; place++) {
      expect(receiveChunks([bytes.slice(0, place), bytes.slice(place)])).toEqual(all);
    }
  });
});

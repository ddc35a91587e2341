/** RFC 9113 §5: stream states, stream ids, concurrency, and how errors are reported. */
import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../src/http2/frames/error-code.ts";
import { RawClient } from "../../src/http2/testing/raw-client.ts";
import { OK } from "../../src/http2/testing/raw-peer.ts";
import {
  continuation,
  data,
  END_HEADERS,
  END_STREAM,
  headers,
  ping,
  priority,
  pushPromise,
  REQUEST_BLOCK,
  rstStream,
  TRAILER_BLOCK,
  unknownFrame,
  windowUpdate,
} from "../support/frame-bytes.ts";
import { type Rule, describeRules } from "../support/rules.ts";
import { type StreamState, SUBJECTS, reactionOf } from "../support/subject.ts";

const FRAMES: Readonly<Record<string, (id: number) => Uint8Array>> = {
  DATA: (id) => data(id),
  HEADERS: (id) => headers(id, TRAILER_BLOCK, END_HEADERS | END_STREAM),
  PRIORITY: priority,
  RST_STREAM: (id) => rstStream(id),
  WINDOW_UPDATE: (id) => windowUpdate(id, 1),
  CONTINUATION: (id) => continuation(id, TRAILER_BLOCK),
  PUSH_PROMISE: (id) => pushPromise(id, 2),
  unknown: unknownFrame,
};

const PROTOCOL = "connection: PROTOCOL_ERROR";
const CLOSED = "connection: STREAM_CLOSED";
/**
 * These frames are errors in every state: CONTINUATION without HEADERS (§6.10), and push, which we
 * forbid (§6.6, §8.4).
 */
const NEVER = { CONTINUATION: PROTOCOL, PUSH_PROMISE: PROTOCOL, PRIORITY: "none", unknown: "none" };

/** The reaction to each frame in each state (§5.1). */
const STATES: Readonly<Record<StreamState, Readonly<Record<string, string>>>> = {
  open: { ...NEVER, DATA: "none", HEADERS: "none", RST_STREAM: "none", WINDOW_UPDATE: "none" },
  "half-closed (remote)": {
    ...NEVER,
    DATA: "stream %: STREAM_CLOSED",
    HEADERS: "stream %: STREAM_CLOSED",
    RST_STREAM: "none",
    WINDOW_UPDATE: "none",
  },
  "half-closed (local)": {
    ...NEVER,
    DATA: "none",
    HEADERS: "none",
    RST_STREAM: "none",
    WINDOW_UPDATE: "none",
  },
  "closed by END_STREAM": {
    ...NEVER,
    DATA: CLOSED,
    HEADERS: CLOSED,
    RST_STREAM: "none",
    WINDOW_UPDATE: "none",
  },
  "closed by its RST_STREAM": {
    ...NEVER,
    DATA: CLOSED,
    HEADERS: CLOSED,
    RST_STREAM: "none",
    WINDOW_UPDATE: "none",
  },
  "closed by our RST_STREAM": {
    ...NEVER,
    DATA: "none",
    HEADERS: "none",
    RST_STREAM: "none",
    WINDOW_UPDATE: "none",
  },
};

describe.each([...SUBJECTS])("RFC 9113 §5.1 stream states, as a %s", (subject) => {
  const cases = subject.states.flatMap((state) =>
    Object.entries(STATES[state]).map(([name, expected]) => ({ state, name, expected })),
  );
  it.each(cases)("§5.1, $state: $name → $expected", ({ state, name, expected }) => {
    const talk = subject.connect();
    const id = talk.stream(state);
    const bytes = FRAMES[name]?.(id);
    talk.send(bytes ?? new Uint8Array());
    // §8.1: a client stops sending a request whose response has ended.
    const isEarly = talk.role === "client" && state === "open" && name === "HEADERS";
    const wanted = isEarly ? "stream %: NO_ERROR" : expected;
    expect(reactionOf(talk)).toBe(wanted.replace("%", String(id)));
  });
});

const idleRules: readonly Rule[] = ["DATA", "RST_STREAM", "WINDOW_UPDATE", "CONTINUATION"].flatMap(
  (name) => {
    const make = (id: number): Uint8Array => FRAMES[name]?.(id) ?? new Uint8Array();
    const of = (what: string, id: number): Rule => ({
      name: `§5.1, idle: ${name} MUST be a PROTOCOL_ERROR, on ${what}`,
      send: (talk) => {
        talk.stream(talk.receiving);
        return [make(id)];
      },
      expected: PROTOCOL,
    });
    return [
      of("a client's stream that is still to come", 9),
      of("a server's stream, of which there are none", 10),
    ];
  },
);

describeRules("RFC 9113 §5.1 idle streams", [
  ...idleRules,
  ...["DATA", "RST_STREAM", "WINDOW_UPDATE", "HEADERS"].map((name): Rule => {
    return {
      name: `§5.1, idle: ${name} MUST be a PROTOCOL_ERROR, on a server's stream below open ones`,
      send: (talk) => {
        for (let i = 0; i < 3; i++) talk.stream(talk.receiving);
        return [FRAMES[name]?.(2) ?? new Uint8Array()];
      },
      expected: PROTOCOL,
    };
  }),
  {
    name: "§5.1, idle: PRIORITY is accepted on any stream",
    send: () => [priority(1), priority(99), priority(2)],
    expected: "none",
  },
]);

describeRules("RFC 9113 §5.1.1 stream numbers", [
  {
    name: "§5.1.1: HEADERS of an even number MUST be a PROTOCOL_ERROR",
    role: "server",
    send: () => [headers(2, REQUEST_BLOCK)],
    expected: PROTOCOL,
  },
  {
    name: "§5.1.1: HEADERS of stream 0 MUST be a PROTOCOL_ERROR",
    send: (talk) => [headers(0, talk.block)],
    expected: PROTOCOL,
  },
  {
    name: "§5.1.1: a number below the highest that was opened MUST be a PROTOCOL_ERROR",
    role: "server",
    send: () => [headers(5, REQUEST_BLOCK), headers(3, REQUEST_BLOCK)],
    expected: PROTOCOL,
  },
  {
    name: "§5.1.1: numbers may be skipped, up to the highest possible one",
    role: "server",
    send: () => [
      headers(5, REQUEST_BLOCK),
      headers(99, REQUEST_BLOCK),
      headers(2 ** 31 - 1, REQUEST_BLOCK),
    ],
    expected: "none",
  },
  {
    name: "§5.1.1: a new stream closes the idle ones below it: WINDOW_UPDATE and RST_STREAM are no error",
    role: "server",
    send: () => [headers(5, REQUEST_BLOCK), windowUpdate(3, 1), rstStream(3)],
    expected: "none",
  },
]);

describe("RFC 9113 §5.1.2 concurrency, as a server", () => {
  it("§5.1.2: a stream above the limit is refused, but its field block still updates the HPACK table", () => {
    const client = new RawClient({ streamsMax: 1 }).open().request(1);
    // `a: b` goes into the table with the refused request.
    client.sendRaw(
      headers(3, [...REQUEST_BLOCK, 0x40, 0x01, 0x61, 0x01, 0x62], END_HEADERS | END_STREAM),
    );
    expect(client.resetCodeOf(3)).toBe(ErrorCode.refusedStream);
    client.connection.sendResponseHead(1, OK, { endStream: true });
    client
      .read()
      .clearReceived()
      .sendRaw(headers(5, [...REQUEST_BLOCK, 0xbe], END_HEADERS | END_STREAM));
    expect(client.events).toMatchObject([{ kind: "request", streamId: 5 }]);
  });

  it("§5.1.2, §8.7: a refused stream is never reported to the application", () => {
    const client = new RawClient({ streamsMax: 1 }).open().request(1).request(3);
    client.data(3, 10).data(3, 10, true);
    expect(client.eventKinds).toEqual(["request"]);
    expect(client.kinds).toEqual(["rst-stream"]);
  });

  it("§5.1.2: half-closed streams count towards the limit, but closed streams do not", () => {
    const client = new RawClient({ streamsMax: 2 }).open();
    for (let id = 1; id < 100; id += 2) {
      client.request(id).write((writer) => writer.rstStream(id, ErrorCode.cancel));
    }
    client.request(101).request(103).request(105);
    expect(client.frames).toMatchObject([{ kind: "rst-stream", streamId: 105 }]);
  });
});

describe.each([...SUBJECTS])("RFC 9113 §5.4 errors, as a %s", (subject) => {
  it("§5.4: at most one connection error is reported, and nothing after it", () => {
    const talk = subject.connect();
    talk.send(ping(0, [1]), data(0), ping(), windowUpdate(0, 0));
    talk.send(ping(0, [1]), ping());
    expect(talk.frames.map(({ kind }) => kind)).toEqual(["goaway"]);
    expect(talk.eventKinds).toEqual(["closed"]);
  });

  it("§5.4, §5.4.2: at most one stream error is reported per stream", () => {
    const talk = subject.connect();
    const id = talk.stream(talk.receiving);
    talk.send(windowUpdate(id, 0), windowUpdate(id, 0), data(id), headers(id, TRAILER_BLOCK));
    expect(reactionOf(talk)).toBe(`stream ${id}: PROTOCOL_ERROR`);
    expect(talk.eventKinds).toEqual(["reset"]);
  });

  it("§5.4.2: MUST NOT send RST_STREAM for RST_STREAM, in any state", () => {
    for (const state of subject.states) {
      const talk = subject.connect();
      const id = talk.stream(state);
      talk.send(rstStream(id), rstStream(id), rstStream(id, 0xffff));
      expect(reactionOf(talk)).toBe("none");
    }
  });

  it("§5.4.2: a stream error does not affect the connection or its other streams", () => {
    const talk = subject.connect();
    const [bad, good] = [talk.stream(talk.receiving), talk.stream(talk.receiving)];
    talk.send(windowUpdate(bad, 0), data(good), ping());
    expect(talk.eventKinds).toEqual(["reset", "data"]);
    expect(talk.frames.map(({ kind }) => kind)).toEqual(["rst-stream", "ping"]);
    expect(talk.isClosed).toBe(false);
  });

  it("§5.4.1: SHOULD first send GOAWAY; MUST then close: `closed` is the last event", () => {
    const talk = subject.connect();
    talk.stream(talk.receiving);
    talk.send(data(0));
    expect(reactionOf(talk)).toBe(PROTOCOL);
  });

  it("§7: unknown error codes MUST NOT trigger any special behaviour", () => {
    const talk = subject.connect();
    const id = talk.stream(talk.receiving);
    talk.send(rstStream(id, 0xdeadbeef), ping());
    expect(talk.frames.map(({ kind }) => kind)).toEqual(["ping"]);
    expect(talk.eventKinds).toContain("reset");
  });
});

describe("RFC 9113 §5.4.1, as a server", () => {
  it("§5.4.1: GOAWAY names the last stream that the server may have processed", () => {
    const client = new RawClient().open().request(1).request(7);
    client.sendRaw(data(0));
    expect(client.frames).toMatchObject([{ kind: "goaway", lastStreamId: 7 }]);
  });

  it("§6.8: MUST NOT raise the last stream from one GOAWAY to the next", () => {
    const client = new RawClient().open().request(1);
    client.connection.shutdown();
    client.read();
    const sent = client.frames.find(({ kind }) => kind === "ping");
    const answer = sent?.kind === "ping" ? sent.data : new Uint8Array(8);
    client.write((writer) => writer.ping(answer, { isAck: true }));
    // The request is ignored, because it comes after the last stream in GOAWAY. DATA on stream 0 is
    // then an error.
    client.request(3).sendRaw(data(0));
    const named = client.frames.flatMap((one) => (one.kind === "goaway" ? [one.lastStreamId] : []));
    expect(named).toEqual([2 ** 31 - 1, 1, 1]);
  });
});

import { encodeUtf8 } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { ErrorCode } from "../frames/error-code.ts";
import { CLIENT_PREFACE, DEFAULT_FRAME_BYTES, SettingId } from "../frames/frame.ts";
import { GET, RawClient } from "../testing/raw-client.ts";
import { fieldsOf, OK } from "../testing/raw-peer.ts";

const PING = Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8);

describe("ServerConnection: preface and SETTINGS", () => {
  it("§3.4: the server's SETTINGS MUST be its first frame", () => {
    const client = new RawClient().read();
    expect(client.kinds).toEqual(["settings", "window-update"]);
  });

  it("§3.4: accepts a preface that arrives in pieces", () => {
    const client = new RawClient();
    for (const byte of encodeUtf8(CLIENT_PREFACE)) client.sendRaw(Uint8Array.of(byte));
    client.write((writer) => writer.settings([])).clearReceived();
    expect(client.request(1).eventKinds).toEqual(["request"]);
  });

  it("§3.4: an invalid preface MUST be a PROTOCOL_ERROR", () => {
    const client = new RawClient().sendRaw(encodeUtf8("GET / HTTP/1.1\r\n"));
    expect(client.goaway).toBe(ErrorCode.protocolError);
    expect(client.eventKinds).toEqual(["closed"]);
  });

  it("§3.4: the client's preface MUST be followed by SETTINGS", () => {
    const client = new RawClient().sendRaw(encodeUtf8(CLIENT_PREFACE));
    client.write((writer) => writer.ping(PING, { isAck: false }));
    expect(client.goaway).toBe(ErrorCode.protocolError);
  });

  it("§6.5.3: SETTINGS MUST be acknowledged at once, but a SETTINGS ACK gets no reply", () => {
    const client = new RawClient().open();
    client.write((writer) => writer.settings([{ id: 0x99, value: 1 }]));
    expect(client.kinds).toEqual(["settings-ack"]);
    expect(client.clearReceived().write((writer) => writer.settingsAck()).kinds).toEqual([]);
  });

  it("§4.2, §6.10: field blocks keep to the client's SETTINGS_MAX_FRAME_SIZE", () => {
    const client = new RawClient().open().request(1);
    const value = "\u00ff".repeat(DEFAULT_FRAME_BYTES);
    client.connection.sendResponseHead(1, [...OK, { name: "big", value }], { endStream: true });
    expect(client.read().kinds).toEqual(["headers", "continuation"]);
    client
      .clearReceived()
      .write((writer) => writer.settings([{ id: SettingId.maxFrameSize, value: 32_768 }]));
    client.request(3);
    client.connection.sendResponseHead(3, [...OK, { name: "big", value }], { endStream: true });
    expect(client.read().kinds).toEqual(["settings-ack", "headers"]);
  });

  it("RFC 7541 §4.2: the client's SETTINGS_HEADER_TABLE_SIZE is followed and signalled", () => {
    const client = new RawClient().open([{ id: SettingId.headerTableSize, value: 0 }]).request(1);
    client.connection.sendResponseHead(1, OK, { endStream: true });
    const [frame] = client.read().frames;
    expect(frame?.kind === "headers" && frame.fragment[0]).toBe(0x20);
    expect(client.fields(frame)).toEqual([":status: 200"]);
  });
});

describe("ServerConnection: requests and responses", () => {
  it("carries a request and a response, both with content and trailers", () => {
    const client = new RawClient().open();
    client.request(1, { fields: [...GET, { name: "a", value: "b" }], endStream: false });
    client.data(1, 3);
    const trailers = client.encoder.encode(fieldsOf({ "x-sum": "1" }));
    client.write((writer) =>
      writer.headers(1, trailers, { endStream: true, frameBytesMax: DEFAULT_FRAME_BYTES }),
    );
    expect(client.events).toMatchObject([
      { kind: "request", streamId: 1, endStream: false },
      { kind: "data", streamId: 1, data: new Uint8Array(3), endStream: false },
      { kind: "trailers", streamId: 1, fields: [{ name: "x-sum", value: "1" }] },
    ]);
    client.connection.sendResponseHead(1, OK, { endStream: false });
    expect(client.connection.send(1, Uint8Array.of(7))).toBe(true);
    client.connection.endWithTrailers(1, fieldsOf({ end: "yes" }), { isShared: false });
    const [head, data, end] = client.read().frames;
    expect(client.fields(head)).toEqual([":status: 200"]);
    expect(data).toMatchObject({ kind: "data", data: Uint8Array.of(7), endStream: false });
    expect(client.fields(end)).toEqual(["end: yes"]);
    expect(end).toMatchObject({ endStream: true });
    expect(client.connection.openStreams).toBe(0);
  });

  it("end() sets END_STREAM on the last queued DATA frame, or on an empty one", () => {
    const client = new RawClient().open([{ id: SettingId.initialWindowSize, value: 2 }]);
    client.request(1).clearReceived();
    client.connection.sendResponseHead(1, OK, { endStream: false });
    client.connection.send(1, new Uint8Array(3));
    client.connection.end(1);
    client.read().write((writer) => writer.windowUpdate(1, 10));
    expect(client.frames.slice(1)).toMatchObject([
      { kind: "data", flowBytes: 2, endStream: false },
      { kind: "data", flowBytes: 1, endStream: true },
    ]);
    client.request(3).clearReceived();
    client.connection.sendResponseHead(3, OK, { endStream: false });
    client.connection.end(3);
    expect(client.read().frames[1]).toMatchObject({ kind: "data", flowBytes: 0, endStream: true });
  });

  it("§8.1: resets the stream with NO_ERROR if the response ends before the request", () => {
    const client = new RawClient().open().request(1, { endStream: false });
    client.connection.sendResponseHead(1, OK, { endStream: true });
    expect(client.read().kinds).toEqual(["headers", "rst-stream"]);
    expect(client.resetCodeOf(1)).toBe(ErrorCode.noError);
    // §5.1: frames that were already in flight are ignored.
    expect(client.clearReceived().data(1, 5, true).kinds).toEqual([]);
  });

  it("§8.1: trailers that do not end the stream MUST be malformed", () => {
    const client = new RawClient().open().request(1, { endStream: false });
    client.request(1, { fields: fieldsOf({ a: "b" }), endStream: false });
    expect(client.resetCodeOf(1)).toBe(ErrorCode.protocolError);
    expect(client.eventKinds).toEqual(["request", "reset"]);
  });

  it("accepts and trims values with surrounding white space, such as a User-Agent", () => {
    const client = new RawClient().open();
    for (const id of [1, 3]) client.request(id, { fields: [...GET, { name: "a", value: " b\t" }] });
    const fields = [...GET, { name: "a", value: "b" }];
    expect(client.read().events).toMatchObject([
      { kind: "request", fields },
      { kind: "request", fields },
    ]);
  });

  it("§8.1.1: a malformed request MUST be a stream error of type PROTOCOL_ERROR", () => {
    const client = new RawClient().open().request(1, { fields: fieldsOf({ ":method": "GET" }) });
    expect(client.resetCodeOf(1)).toBe(ErrorCode.protocolError);
    expect(client.request(3).eventKinds).toEqual(["reset", "request"]);
  });

  it("§8.1.1: a content-length that differs from the content MUST be malformed", () => {
    const client = new RawClient().open();
    const fields = [...GET, { name: "content-length", value: "3" }];
    client.request(1, { fields });
    client.request(3, { fields, endStream: false }).data(3, 4);
    client.request(5, { fields, endStream: false }).data(5, 2, true);
    client.request(7, { fields, endStream: false }).data(7, 2).data(7, 1, true);
    expect([1, 3, 5, 7].map((id) => client.resetCodeOf(id))).toEqual([1, 1, 1, undefined]);
  });

  it("§10.5.1: an oversized header list gets 431, and the HPACK tables stay in sync", () => {
    const client = new RawClient({ headerListBytesMax: 300 }).open();
    const big = { name: "big", value: "x".repeat(300), indexing: "incremental" } as const;
    client.request(1, { fields: [...GET, big] });
    expect(client.fields(client.frames[0])).toEqual([":status: 431"]);
    const known = { name: "a", value: "b", indexing: "incremental" } as const;
    client
      .clearReceived()
      .request(3, { fields: [...GET, known] })
      .request(5, { fields: [...GET, known] });
    expect(client.eventKinds).toEqual(["request", "request"]);
  });
});

describe("ServerConnection: stream states", () => {
  it("§5.1, idle: frames other than HEADERS and PRIORITY MUST be a PROTOCOL_ERROR", () => {
    const faults = [
      new RawClient().open().data(1, 1),
      new RawClient().open().write((writer) => writer.rstStream(1, ErrorCode.cancel)),
      new RawClient().open().write((writer) => writer.windowUpdate(1, 1)),
    ];
    expect(faults.map(({ goaway }) => goaway)).toEqual([1, 1, 1]);
    const priority = Uint8Array.of(0, 0, 5, 2, 0, 0, 0, 0, 1, 0, 0, 0, 0, 16);
    expect(new RawClient().open().sendRaw(priority).kinds).toEqual([]);
  });

  it("§5.1, half-closed (remote): DATA and HEADERS MUST be a stream error STREAM_CLOSED", () => {
    const client = new RawClient().open().request(1).request(3);
    client.data(1, 1).request(3);
    expect([client.resetCodeOf(1), client.resetCodeOf(3)]).toEqual([5, 5]);
    expect(client.goaway).toBeUndefined();
  });

  it("§5.1, half-closed (remote): WINDOW_UPDATE, PRIORITY and RST_STREAM are accepted", () => {
    const client = new RawClient().open().request(1);
    client.write((writer) => writer.windowUpdate(1, 1));
    client.write((writer) => writer.rstStream(1, ErrorCode.cancel));
    expect(client.eventKinds).toEqual(["request", "reset"]);
    expect(client.kinds).toEqual([]);
  });

  it("§5.1, closed: a frame after both sides sent END_STREAM is a STREAM_CLOSED connection error", () => {
    const clientWithClosedStream = (): RawClient => {
      const client = new RawClient().open().request(1);
      client.connection.sendResponseHead(1, OK, { endStream: true });
      return client.read().clearReceived();
    };
    expect(clientWithClosedStream().data(1, 1).goaway).toBe(ErrorCode.streamClosed);
    expect(clientWithClosedStream().request(1).goaway).toBe(ErrorCode.streamClosed);
    expect(clientWithClosedStream().write((writer) => writer.windowUpdate(1, 1)).kinds).toEqual([]);
    expect(
      clientWithClosedStream().write((writer) => writer.rstStream(1, ErrorCode.cancel)).kinds,
    ).toEqual([]);
  });

  it("§5.1, closed: frames after our RST_STREAM affect only HPACK and flow control", () => {
    const client = new RawClient().open().request(1, { endStream: false });
    client.connection.reset(1, ErrorCode.cancel);
    client.read().clearReceived();
    const known = { name: "a", value: "b", indexing: "incremental" } as const;
    client.data(1, 10).request(1, { fields: [known] });
    client.write((writer) => writer.rstStream(1, ErrorCode.cancel));
    expect(client.kinds).toEqual([]);
    client.request(3, { fields: [...GET, known] });
    expect(client.events).toMatchObject([{ kind: "request", streamId: 3 }]);
  });

  it("§5.1.1: even or decreasing stream IDs MUST be a PROTOCOL_ERROR", () => {
    expect(new RawClient().open().request(2).goaway).toBe(ErrorCode.protocolError);
    expect(new RawClient().open().request(5).request(3).goaway).toBe(ErrorCode.protocolError);
  });

  it("§5.1.2: streams beyond SETTINGS_MAX_CONCURRENT_STREAMS MUST be a stream error", () => {
    const client = new RawClient({ streamsMax: 2 }).open().request(1).request(3).request(5);
    expect(client.resetCodeOf(5)).toBe(ErrorCode.refusedStream);
    client.connection.sendResponseHead(1, OK, { endStream: true });
    client.read().request(7);
    expect(client.events.map((event) => "streamId" in event && event.streamId)).toEqual([1, 3, 7]);
  });

  it("a stream is already closed at its request event if the same chunk also resets it", () => {
    const client = new RawClient().open();
    const block = client.encoder.encode(GET);
    client.write((writer) => {
      writer.headers(1, block, { endStream: true, frameBytesMax: DEFAULT_FRAME_BYTES });
      writer.rstStream(1, ErrorCode.cancel);
    });
    expect(client.eventKinds).toEqual(["request", "reset"]);
    expect(client.connection.isOpen(1)).toBe(false);
    client.connection.sendResponseHead(1, OK, { endStream: true });
    expect(client.read().kinds).toEqual([]);
  });

  it("§6.3: a wrong-sized PRIORITY is a stream error, or a connection error on an idle stream", () => {
    const bad = Uint8Array.of(0, 0, 4, 2, 0, 0, 0, 0, 1, 0, 0, 0, 0);
    expect(new RawClient().open().sendRaw(bad).goaway).toBe(ErrorCode.frameSizeError);
    expect(new RawClient().open().request(1).sendRaw(bad).resetCodeOf(1)).toBe(
      ErrorCode.frameSizeError,
    );
  });
});

describe("ServerConnection: field blocks", () => {
  const sendInContinuations = (client: RawClient, parts: number): RawClient => {
    const block = client.encoder.encode(GET);
    const bytes = Math.ceil(block.length / parts);
    return client.write((writer) =>
      writer.headers(1, block, { endStream: true, frameBytesMax: bytes }),
    );
  };

  it("§6.10: CONTINUATION frames complete a block", () => {
    const client = sendInContinuations(new RawClient().open(), 5);
    expect(client.events).toMatchObject([{ kind: "request", fields: GET }]);
  });

  it("§6.2, §6.10: any other frame within a field block MUST be a PROTOCOL_ERROR", () => {
    const within = (bytes: Uint8Array): number | undefined => {
      const client = new RawClient().open();
      return client.sendRaw(Uint8Array.of(0, 0, 1, 1, 0, 0, 0, 0, 1, 0x82)).sendRaw(bytes).goaway;
    };
    expect(within(Uint8Array.of(0, 0, 0, 4, 1, 0, 0, 0, 0))).toBe(ErrorCode.protocolError);
    expect(within(Uint8Array.of(0, 0, 0, 9, 4, 0, 0, 0, 3))).toBe(ErrorCode.protocolError);
    // §5.5: a frame of an unknown type within a field block is an error, too.
    expect(within(Uint8Array.of(0, 0, 0, 0xfa, 0, 0, 0, 0, 0))).toBe(ErrorCode.protocolError);
  });

  it("§6.10: CONTINUATION without a block MUST be a PROTOCOL_ERROR", () => {
    const client = new RawClient().open().sendRaw(Uint8Array.of(0, 0, 0, 9, 4, 0, 0, 0, 1));
    expect(client.goaway).toBe(ErrorCode.protocolError);
  });

  it("§4.3: a block that cannot be decoded MUST be a COMPRESSION_ERROR", () => {
    const client = new RawClient().open();
    client.sendRaw(Uint8Array.of(0, 0, 1, 1, 5, 0, 0, 0, 1, 0x80));
    expect(client.goaway).toBe(ErrorCode.compressionError);
  });
});

describe("ServerConnection: PING, GOAWAY and shutdown", () => {
  it("§6.7: a PING MUST be answered with its data; a PING ACK causes an event but no reply", () => {
    const client = new RawClient().open();
    client.write((writer) => writer.ping(PING, { isAck: false }));
    expect(client.frames).toMatchObject([{ kind: "ping", isAck: true, data: PING }]);
    client.connection.ping(PING);
    expect(client.clearReceived().read().frames).toMatchObject([{ kind: "ping", isAck: false }]);
    client.clearReceived().write((writer) => writer.ping(PING, { isAck: true }));
    expect(client.events).toMatchObject([{ kind: "pong", data: PING }]);
    expect(client.kinds).toEqual([]);
  });

  it("§6.8: shutdown() sends GOAWAY, admits in-flight streams, names the last and closes", () => {
    const client = new RawClient().open().request(1);
    client.connection.shutdown();
    const [announced, ping] = client.clearReceived().read().frames;
    expect(announced).toMatchObject({ kind: "goaway", lastStreamId: 2 ** 31 - 1, errorCode: 0 });
    client.request(3).clearReceived();
    client.write((writer) =>
      writer.ping(ping?.kind === "ping" ? ping.data : PING, { isAck: true }),
    );
    expect(client.frames).toMatchObject([{ kind: "goaway", lastStreamId: 3, errorCode: 0 }]);
    expect(client.request(5).events).toEqual([]);
    client.connection.sendResponseHead(1, OK, { endStream: true });
    expect(client.read().eventKinds).toEqual([]);
    client.connection.sendResponseHead(3, OK, { endStream: true });
    expect(client.read().events).toMatchObject([{ kind: "closed", errorCode: ErrorCode.noError }]);
    expect(client.kinds).toEqual(["goaway", "headers", "headers"]);
  });

  it("§5.4.1: a connection error sends GOAWAY with the last stream ID, and later input is ignored", () => {
    const client = new RawClient().open().request(1).request(3).clearReceived();
    client.request(2);
    expect(client.frames).toMatchObject([{ kind: "goaway", lastStreamId: 3 }]);
    expect(client.eventKinds).toEqual(["closed"]);
    client.clearReceived().request(5).data(1, 5);
    client.connection.sendResponseHead(1, OK, { endStream: true });
    expect(client.read().kinds).toEqual([]);
    expect(client.eventKinds).toEqual([]);
  });

  it("§6.8: a client's GOAWAY does not affect its open streams", () => {
    const client = new RawClient().open().request(1);
    client.write((writer) => writer.goaway(0, ErrorCode.noError, new Uint8Array(0)));
    client.connection.sendResponseHead(1, OK, { endStream: true });
    expect(client.read().kinds).toEqual(["headers"]);
  });
});

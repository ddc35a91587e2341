/** RFC 9113 §8: which requests and responses are malformed, and how they are handled. */
import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../src/http2/frames/error-code.ts";
import type { HeaderField } from "../../src/http2/hpack/header-field.ts";
import { GET, RawClient } from "../../src/http2/testing/raw-client.ts";
import { OK } from "../../src/http2/testing/raw-peer.ts";
import { data } from "../support/frame-bytes.ts";
import { RawServer } from "../support/raw-server.ts";

type Lines = readonly (readonly [name: string, value: string])[];

const fieldsOf = (lines: Lines): HeaderField[] => lines.map(([name, value]) => ({ name, value }));
const REQUEST: Lines = [
  [":method", "POST"],
  [":scheme", "http"],
  [":path", "/a"],
  [":authority", "host"],
];
const RESPONSE: Lines = [[":status", "200"]];

/** Fields that no message may have, in any section. */
const FORBIDDEN: readonly (readonly [rule: string, line: Lines[number]])[] = [
  ...[0x00, 0x01, 0x09, 0x0a, 0x0d, 0x20, 0x41, 0x5a, 0x7f, 0x80, 0xff].map(
    (octet) =>
      [`§8.2.1: a name with the octet ${octet}`, [`a${String.fromCharCode(octet)}b`, "v"]] as const,
  ),
  ["§8.2: a name in upper case", ["Name", "v"]],
  ["§8.2.1: a name with a colon within", ["a:b", "v"]],
  ["§8.2.1: an empty name", ["", "v"]],
  ["§8.2.1: a name of a colon alone", [":", "v"]],
  ["§8.2.1: a value with NUL", ["a", "b\0c"]],
  ["§8.2.1: a value with LF", ["a", "b\nc"]],
  ["§8.2.1: a value with CR", ["a", "b\rc"]],
  ["§8.2.2: Connection", ["connection", "close"]],
  ["§8.2.2: Proxy-Connection", ["proxy-connection", "keep-alive"]],
  ["§8.2.2: Keep-Alive", ["keep-alive", "timeout=5"]],
  ["§8.2.2: Transfer-Encoding", ["transfer-encoding", "chunked"]],
  ["§8.2.2: Upgrade", ["upgrade", "h2c"]],
  ["§8.2.2: TE other than trailers", ["te", "gzip"]],
  ["§8.2.2: TE with more than trailers", ["te", "trailers, deflate"]],
  ["§8.3: an unknown pseudo-header field", [":unknown", "v"]],
];

const ALLOWED: Lines = [
  ["a", ""],
  // §8.2.1 forbids white space around a value. It is removed instead, since clients of Kubernetes send it.
  ["a", " b"],
  ["a", "b\t"],
  ["a", "b c\td"],
  ["a", "\x80\xff"],
  ["!#$%&'*+-.^_`|~09az", "v"],
  ["te", "trailers"],
  ["x-connection", "close"],
];

/**
 * Returns the error code of the RST_STREAM that answers a request, or undefined if the request is
 * accepted. `trailers` are sent after the request.
 */
function requestResetCode(lines: Lines, trailers?: Lines): number | undefined {
  const client = new RawClient().open();
  client.request(1, { fields: fieldsOf(lines), endStream: trailers === undefined });
  if (trailers !== undefined) client.request(1, { fields: fieldsOf(trailers) });
  expect(client.goaway).toBeUndefined();
  const isReset = client.resetCodeOf(1) !== undefined;
  expect(client.eventKinds.includes("reset")).toBe(isReset && client.eventKinds.length > 0);
  // If the request is malformed from the start, the application gets no "request" event.
  const isTold = client.eventKinds.includes("request");
  expect(isTold).toBe(!isReset || trailers !== undefined);
  return client.resetCodeOf(1);
}

/** Like `requestResetCode`, for responses to a client. */
function responseResetCode(lines: Lines, trailers?: Lines): number | undefined {
  const server = new RawServer().open();
  const id = server.request();
  server.clearReceived().respond(id, fieldsOf(lines), { endStream: trailers === undefined });
  if (trailers !== undefined) server.respond(id, fieldsOf(trailers), { endStream: true });
  expect(server.kinds).not.toContain("goaway");
  const reset = server.frames.find(({ kind }) => kind === "rst-stream");
  // §8.1.1: a client MUST NOT accept a malformed response.
  const isTold = server.eventKinds.includes("response");
  expect(isTold).toBe(reset === undefined || trailers !== undefined);
  return reset?.kind === "rst-stream" ? reset.errorCode : undefined;
}

const MALFORMED = ErrorCode.protocolError;

describe("RFC 9113 §8.1.1, §8.2: fields that MUST make a message malformed (a stream error)", () => {
  for (const [rule, line] of FORBIDDEN) {
    it(`${rule}, in a request, a response, and trailers`, () => {
      const pseudo = line[0].startsWith(":");
      const within = (lines: Lines): Lines => (pseudo ? [line, ...lines] : [...lines, line]);
      expect(requestResetCode(within(REQUEST))).toBe(MALFORMED);
      expect(responseResetCode(within(RESPONSE))).toBe(MALFORMED);
      expect(requestResetCode(REQUEST, [line])).toBe(MALFORMED);
      expect(responseResetCode(RESPONSE, [line])).toBe(MALFORMED);
    });
  }

  it("§8.2: valid fields are accepted", () => {
    for (const line of ALLOWED) {
      expect([line, requestResetCode([...REQUEST, line])]).toEqual([line, undefined]);
      expect([line, responseResetCode([...RESPONSE, line])]).toEqual([line, undefined]);
      expect([line, responseResetCode(RESPONSE, [line])]).toEqual([line, undefined]);
    }
  });
});

describe("RFC 9113 §8.3 pseudo-header fields of a request", () => {
  const without = (name: string): Lines => REQUEST.filter(([other]) => other !== name);
  const faults: readonly (readonly [rule: string, lines: Lines])[] = [
    ["§8.3: MUST NOT be those of a response", [[":status", "200"], ...REQUEST]],
    ["§8.3: MUST come before regular fields", [["a", "b"], ...REQUEST]],
    [
      "§8.3: MUST all come before regular fields",
      [...without(":path"), ["a", "b"], [":path", "/"]],
    ],
    ...REQUEST.map(
      (line) => [`§8.3: ${line[0]} MUST NOT come more than once`, [line, ...REQUEST]] as const,
    ),
    ...[":method", ":scheme", ":path"].map(
      (name) => [`§8.3.1: MUST have ${name}`, without(name)] as const,
    ),
    ...[":method", ":scheme", ":path"].map(
      (name) => [`§8.3.1: ${name} MUST NOT be empty`, [[name, ""], ...without(name)]] as const,
    ),
    ["§8.3.1: :path without its slash is not valid", [[":path", "a"], ...without(":path")]],
    ["§8.3.1: :path * is for OPTIONS alone", [[":path", "*"], ...without(":path")]],
    ["§8.3.1: a Host that is not :authority SHOULD be malformed", [...REQUEST, ["host", "other"]]],
    [
      "§8.5: CONNECT MUST NOT have :scheme and :path",
      [[":method", "CONNECT"], ...without(":method")],
    ],
    ["§8.5: CONNECT MUST have :authority", [[":method", "CONNECT"]]],
    ["§8.1: an empty section", []],
  ];
  for (const [rule, lines] of faults) {
    it(rule, () => expect(requestResetCode(lines)).toBe(MALFORMED));
  }

  it("§8.3.1: valid requests are accepted", () => {
    const requests: readonly Lines[] = [
      without(":authority"),
      [...without(":authority"), ["host", "host"]],
      [...REQUEST, ["host", "host"]],
      [
        [":path", "*"],
        [":method", "OPTIONS"],
        [":scheme", "https"],
      ],
      [
        [":path", "/?a=b&c=%20"],
        [":scheme", "custom+x"],
        [":method", "anything-at-all"],
      ],
      [
        [":method", "CONNECT"],
        [":authority", "a:1"],
      ],
    ];
    for (const lines of requests)
      expect([lines, requestResetCode(lines)]).toEqual([lines, undefined]);
  });

  it("§8.3.1: Host and :authority are compared case-insensitively", () => {
    expect(requestResetCode([...REQUEST, ["host", "HOST"]])).toBeUndefined();
  });

  it("§8.1, §8.3: trailers MUST NOT have pseudo-header fields", () => {
    for (const line of REQUEST) expect(requestResetCode(REQUEST, [line])).toBe(MALFORMED);
  });
});

describe("RFC 9113 §8.3.2 the pseudo-header field of a response", () => {
  const faults: readonly (readonly [rule: string, lines: Lines])[] = [
    ["§8.3.2: MUST be there", [["a", "b"]]],
    ["§8.3.2: MUST be there, in an empty section too", []],
    [
      "§8.3: MUST come before regular fields",
      [
        ["a", "b"],
        [":status", "200"],
      ],
    ],
    [
      "§8.3: MUST NOT come more than once",
      [
        [":status", "200"],
        [":status", "200"],
      ],
    ],
    [
      "§8.3: MUST NOT be those of a request",
      [
        [":status", "200"],
        [":path", "/"],
      ],
    ],
    ...["", "0", "20", "2000", "abc", "2 0", "-20", "099", "20x"].map(
      (status) => [`§8.3.2: "${status}" is no status`, [[":status", status]] as Lines] as const,
    ),
    ["§8.6: HTTP/2 has no 101", [[":status", "101"]]],
  ];
  for (const [rule, lines] of faults) {
    it(rule, () => expect(responseResetCode(lines)).toBe(MALFORMED));
  }

  it("§8.1, §8.3: trailers MUST NOT have :status", () => {
    expect(responseResetCode(RESPONSE, [[":status", "200"]])).toBe(MALFORMED);
  });
});

describe("RFC 9113 §8.1 message framing, as a server", () => {
  it("§8.1: a second HEADERS without END_STREAM MUST be malformed", () => {
    const client = new RawClient().open().request(1, { endStream: false });
    client.request(1, { fields: fieldsOf([["a", "b"]]), endStream: false });
    expect(client.resetCodeOf(1)).toBe(MALFORMED);
  });

  it("§8.1: DATA after trailers resets the stream with STREAM_CLOSED", () => {
    const client = new RawClient().open().request(1, { endStream: false });
    client.request(1, { fields: fieldsOf([["a", "b"]]) }).data(1, 1);
    expect(client.resetCodeOf(1)).toBe(ErrorCode.streamClosed);
  });

  it("§8.1: resets the stream with NO_ERROR if the response ends before the request", () => {
    const client = new RawClient().open().request(1, { endStream: false });
    client.connection.sendResponseHead(1, OK, { endStream: false });
    client.connection.send(1, new Uint8Array(10));
    client.connection.end(1);
    expect(client.read().kinds).toEqual(["headers", "data", "data", "rst-stream"]);
    expect(client.resetCodeOf(1)).toBe(ErrorCode.noError);
  });

  it("§8.1.1: content-length MUST equal the total length of all DATA frames, excluding padding", () => {
    const of = (length: string, ...frames: readonly number[]): number | undefined => {
      const client = new RawClient().open();
      const fields = [...GET, { name: "content-length", value: length }];
      client.request(1, { fields, endStream: frames.length === 0 });
      frames.forEach((bytes, i) => client.data(1, bytes, i === frames.length - 1));
      return client.resetCodeOf(1);
    };
    expect([of("0"), of("5", 5), of("5", 2, 3), of("5", 0, 5, 0), of("0", 0)]).toEqual(
      Array.from({ length: 5 }, () => undefined),
    );
    expect([of("5"), of("5", 4), of("5", 6), of("5", 5, 1), of("0", 1)]).toEqual(
      Array.from({ length: 5 }, () => MALFORMED),
    );
    expect([of("5x", 5), of("-5"), of("+5", 5), of("5,5", 5), of("0x5", 5), of("1e1", 10)]).toEqual(
      Array.from({ length: 6 }, () => MALFORMED),
    );
  });

  it("§8.1.1: content-length MUST also match the content if trailers follow", () => {
    const client = new RawClient().open();
    const fields = [...GET, { name: "content-length", value: "5" }];
    client.request(1, { fields, endStream: false }).data(1, 4);
    client.request(1, { fields: fieldsOf([["a", "b"]]) });
    expect(client.resetCodeOf(1)).toBe(MALFORMED);
  });

  it("§8.7: a malformed request does not get REFUSED_STREAM, which would allow a retry", () => {
    expect(requestResetCode([["a", "b"]])).not.toBe(ErrorCode.refusedStream);
  });
});

describe("RFC 9113 §8.1 message framing, as a client", () => {
  const answered = (...steps: readonly (readonly [Lines, boolean])[]): RawServer => {
    const server = new RawServer().open();
    const id = server.request();
    server.clearReceived();
    for (const [lines, endStream] of steps) server.respond(id, fieldsOf(lines), { endStream });
    return server;
  };

  it("§8.1: any number of interim responses may precede the final response", () => {
    const server = answered(
      [[[":status", "100"]], false],
      [
        [
          [":status", "103"],
          ["link", "</a>"],
        ],
        false,
      ],
      [RESPONSE, true],
    );
    expect(server.events).toMatchObject([{ kind: "response", endStream: true }]);
    expect(server.kinds).toEqual([]);
  });

  it("§8.1: an interim response MUST NOT end the stream", () => {
    expect(answered([[[":status", "100"]], true]).frames).toMatchObject([
      { kind: "rst-stream", errorCode: MALFORMED },
    ]);
  });

  it("§8.1: HEADERS without END_STREAM after the final response headers MUST be malformed", () => {
    for (const lines of [RESPONSE, [["a", "b"]], [[":status", "100"]]] as readonly Lines[]) {
      const server = answered([RESPONSE, false], [lines, false]);
      expect(server.frames).toMatchObject([{ kind: "rst-stream", errorCode: MALFORMED }]);
      expect(server.eventKinds).toEqual(["response", "reset"]);
    }
  });

  it("§8.1: content before the final HEADERS MUST be malformed", () => {
    for (const server of [answered(), answered([[[":status", "100"]], false])]) {
      server.send(data(1, 1));
      expect(server.frames).toMatchObject([{ kind: "rst-stream", errorCode: MALFORMED }]);
    }
  });

  it("§8.1: MUST NOT drop a response whose request was reset with NO_ERROR", () => {
    const server = new RawServer().open();
    const id = server.request({ endStream: false });
    server.clearReceived().respond(id, OK, { endStream: true });
    server.send(Uint8Array.of(0, 0, 4, 3, 0, 0, 0, 0, id, 0, 0, 0, 0));
    expect(server.events).toMatchObject([{ kind: "response", streamId: id, endStream: true }]);
    expect(server.connection.isClosed).toBe(false);
  });

  it("§8.1.1: content-length MUST equal the content", () => {
    const of = (length: string, ...frames: readonly number[]): number | undefined => {
      const server = new RawServer().open();
      const id = server.request();
      const fields = [...OK, { name: "content-length", value: length }];
      server.clearReceived().respond(id, fields, { endStream: frames.length === 0 });
      frames.forEach((n, i) => server.send(data(id, n, i === frames.length - 1 ? 1 : 0)));
      const reset = server.frames.find(({ kind }) => kind === "rst-stream");
      return reset?.kind === "rst-stream" ? reset.errorCode : undefined;
    };
    expect([of("0"), of("5", 5), of("5", 2, 3), of("5", 0, 5, 0)]).toEqual(
      Array.from({ length: 4 }, () => undefined),
    );
    expect([of("5"), of("5", 4), of("5", 6), of("x", 1)]).toEqual(
      Array.from({ length: 4 }, () => MALFORMED),
    );
  });
});

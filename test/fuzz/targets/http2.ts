/** HTTP/2 frames with gRPC messages in them, for our server and our client. Requests are compared with nghttp2. */
import { gzipSync } from "node:zlib";
import { RpcError } from "@sagong/rpc";
import {
  CLIENT_PREFACE,
  ClientConnection,
  DEFAULT_LIMITS,
  FieldBlockAssembler,
  FrameParser,
  HpackDecoder,
  HpackEncoder,
  inflate,
  MessageReader,
  ServerConnection,
} from "@sagong/rpc/parsers";
import type { Dice } from "../dice.ts";
import { flatFields, plainFields, randomFields, REQUEST } from "../header-lists.ts";
import { mutate } from "../mutate.ts";
import { FLAG, FRAME, frame, readWithNghttp2, type SeenRequest } from "../nghttp2.ts";
import { expectSame, CheckFailure, type Target, tryParse } from "../target.ts";

const MESSAGE_BYTES = 10_000;
const STREAMS = [1, 3, 5];
const BOMB = gzipSync(Buffer.alloc(1_000_000));
const clock = { monotonicMs: () => 0 };

export const target: Target = {
  makeCase(dice) {
    const isServer = !dice.oneIn(3);
    const frames = randomFrames(dice, isServer);
    // One frame is damaged, lost, repeated or moved. Then the bytes may be damaged, too.
    const [at, other] = [dice.below(frames.length), dice.pick(frames)];
    if (dice.oneIn(2))
      frames.splice(at, dice.below(2), ...dice.list(0, 1, () => mutate(dice, other)));
    const bytes = Buffer.concat(frames);
    const input = dice.oneIn(2) ? bytes : mutate(dice, bytes);
    return { input, check: (frames, cuts) => check(frames, cuts, isServer) };
  },
};

async function check(frames: Buffer, dice: Dice, isServer: boolean): Promise<boolean> {
  const settings = frame([FRAME.settings, 0, 0], Buffer.alloc(0));
  const input = Buffer.concat([Buffer.from(isServer ? CLIENT_PREFACE : ""), settings, frames]);
  const ours = read([input], isServer);
  expectSame("depends on chunk borders", read(dice.chunks(input), isServer), ours);
  for (const { body } of ours.complete.values()) {
    const bytes = Buffer.from(body, "latin1");
    expectSame(
      "reads messages by chunk borders",
      readMessages(dice.chunks(bytes)),
      readMessages([bytes]),
    );
  }
  for (const [id, other] of isServer ? (await readWithNghttp2(input)).requests : []) {
    const own = ours.complete.get(id);
    if (!own) continue;
    // We trim the white space around a value. Node drops such a field.
    const sent = decodeHead(frames, id);
    const unpadded = own.fields.filter((_, at) => !/^[ \t]|[ \t]$/.test(sent[at | 1] ?? ""));
    expectSame("reads other fields than nghttp2", plainFields(unpadded), plainFields(other.fields));
    // nghttp2's body may be shorter, because Node drops unread data after an error.
    if (!own.body.startsWith(other.body))
      throw new CheckFailure("reads another body than nghttp2", own, other);
  }
  return ours.errorCode === undefined;
}

interface ReadResult {
  readonly complete: ReadonlyMap<number, SeenRequest>;
  readonly errorCode: number | undefined;
}

function read(chunks: readonly Buffer[], isServer: boolean): ReadResult {
  const connection = new (isServer ? ServerConnection : ClientConnection)(DEFAULT_LIMITS, {
    clock,
  });
  if (connection instanceof ClientConnection)
    STREAMS.forEach(() => connection.request(REQUEST, { endStream: true }));
  const [open, complete] = [new Map<number, SeenRequest>(), new Map<number, SeenRequest>()];
  let errorCode: number | undefined;
  for (const chunk of chunks) {
    connection.receive(chunk);
    for (const event of connection.takeEvents()) {
      if (errorCode !== undefined) throw new CheckFailure("has an event after its end", event);
      if (event.kind === "closed") errorCode = event.errorCode;
      if (event.kind === "request" || event.kind === "response")
        open.set(event.streamId, { fields: flatFields(event.fields), body: "" });
      if (!("endStream" in event) && event.kind !== "trailers") continue;
      const message = open.get(event.streamId);
      if (!message || complete.has(event.streamId))
        throw new CheckFailure("has data outside a message", event);
      if (event.kind === "data") message.body += Buffer.from(event.data).toString("latin1");
      if (event.kind === "trailers" || event.endStream) complete.set(event.streamId, message);
    }
    connection.takeOutput();
  }
  return { complete, errorCode };
}

/** Returns the fields of an accepted request as they were sent. Later frames may be damaged. */
function decodeHead(frames: Buffer, streamId: number): readonly string[] {
  const parser = new FrameParser({ frameBytesMax: frames.length });
  const assembler = new FieldBlockAssembler(DEFAULT_LIMITS);
  const decoder = new HpackDecoder({ listBytesMax: DEFAULT_LIMITS.headerListBytesMax });
  const heads = new Map<number, readonly string[]>();
  for (let at = 0; at < frames.length && !heads.has(streamId); at++) {
    parser.parse(frames.subarray(at, at + 1), (one) => {
      if (one.kind !== "headers" && one.kind !== "continuation") return;
      const whole = one.kind === "headers" ? assembler.begin(one) : assembler.continue(one);
      if (whole) heads.set(whole.streamId, flatFields(decoder.decode(whole.block).fields));
    });
  }
  return heads.get(streamId) ?? [];
}

function readMessages(chunks: readonly Buffer[]): Buffer[] | undefined {
  const reader = new MessageReader({ messageBytesMax: MESSAGE_BYTES, inflate });
  const all = tryParse(RpcError, () => chunks.flatMap((chunk) => reader.push(chunk)));
  if (all?.some(({ length }) => length > MESSAGE_BYTES))
    throw new CheckFailure("passes the limit of a message");
  return all?.map((message) => Buffer.from(message));
}

function randomFrames(dice: Dice, isServer: boolean): Buffer[] {
  const encoder = new HpackEncoder();
  return STREAMS.slice(0, 1 + dice.below(STREAMS.length)).flatMap((id) => {
    const parts = dice.list(0, 3, () => grpcMessage(dice));
    const length = { name: "content-length", value: String(Buffer.concat(parts).length) };
    const start = isServer ? REQUEST : [{ name: ":status", value: "200" }];
    const head = Buffer.from(
      encoder.encode([...start, ...randomFields(dice), ...(dice.oneIn(3) ? [length] : [])]),
    );
    const cut = dice.below(head.length);
    const padded = (flags: number, type: number, payload: Buffer): Buffer =>
      dice.oneIn(4)
        ? frame(
            [type, flags | FLAG.padded, id],
            Buffer.concat([Buffer.of(2), payload, Buffer.alloc(2)]),
          )
        : frame([type, flags, id], payload);
    return [
      ...(dice.oneIn(3)
        ? [
            padded(0, FRAME.headers, head.subarray(0, cut)),
            frame([FRAME.continuation, FLAG.endHeaders, id], head.subarray(cut)),
          ]
        : [padded(FLAG.endHeaders, FRAME.headers, head)]),
      ...parts.map((part) => padded(0, FRAME.data, part)),
      ...dice.list(0, 2, () => controlFrame(dice, id)),
      dice.oneIn(3)
        ? padded(
            FLAG.endHeaders | FLAG.endStream,
            FRAME.headers,
            Buffer.from(encoder.encode(randomFields(dice))),
          )
        : padded(FLAG.endStream, FRAME.data, Buffer.alloc(0)),
    ];
  });
}

function grpcMessage(dice: Dice): Buffer {
  const [plain, isCompressed] = [dice.bytes(dice.size(2_000)), dice.oneIn(4)];
  const content = isCompressed ? (dice.oneIn(10) ? BOMB : gzipSync(plain)) : plain;
  const prefix = Buffer.of(Number(isCompressed), 0, 0, content.length >> 8, content.length);
  return Buffer.concat([prefix, content]);
}

function controlFrame(dice: Dice, id: number): Buffer {
  return dice.choose(
    () => frame([FRAME.ping, dice.below(2), 0], dice.bytes(8)),
    () => frame([FRAME.window, 0, dice.pick([0, id])], Buffer.of(0, 0, 1, 0)),
    () => frame([FRAME.settings, 0, 0], Buffer.of(0, dice.pick([1, 3, 4, 5, 6, 9]), 0, 0, 0x40, 0)),
    () => frame([FRAME.priority, 0, id], Buffer.of(0, 0, 0, 0, 9)),
    () => frame([dice.oneIn(3) ? FRAME.reset : 0xfa, 0, id], Buffer.of(0, 0, 0, 8)),
    () => frame([dice.oneIn(5) ? FRAME.goaway : 0xfb, 0, 0], Buffer.of(0, 0, 0, id, 0, 0, 0, 0)),
  );
}

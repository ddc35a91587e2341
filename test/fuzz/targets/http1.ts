/** HTTP/1.1 of the ingress. It may refuse more than llhttp, but must never frame a message differently. */
import {
  type BodyEnd,
  ChunkedDecoder,
  FieldScanner,
  HeadReader,
  MessageError,
  parseRequestHead,
  parseResponseHead,
  REQUEST_ROLES,
  RESPONSE_ROLES,
} from "@sagong/network/ingress";
import type { Dice } from "../dice.ts";
import { type FramedMessage, readWithLlhttp } from "../llhttp.ts";
import { mutate } from "../mutate.ts";
import { expectSame, CheckFailure, type Target, tryParse } from "../target.ts";

const HEAD_BYTES = 2_000;
const FIELDS = [
  "Host: a",
  "Accept: */*",
  "X-A:\t b \xe9",
  "Date: x",
  "Expect: 100-continue",
  "TE: trailers",

  "Connection: close",
  "Connection: keep-alive",
  "Connection: x-a, Content-Length",
  "Upgrade: h2c",
  "Connection: keep-alive, close",
  "Connection: no-keep-alive",
  "Connection: x-close",

  "Content_Length: 3",
  "Transfer_Encoding: chunked",
  "Content-Length: 03",
  `X-Long: ${"x".repeat(1_900)}`,
];
const WORDS = [
  "\r\n",
  "\n",
  "\r",
  " ",
  "\t",
  ":",
  ";",
  ",",
  "\0",
  "0",
  "+",
  "-",
  "0x",
  "ffffffffffff",
  '"',
  "Content-Length: 1\r\n",
  "Transfer-Encoding: chunked\r\n",
  "0\r\n\r\n",
  "identity",
];
/** Reasons for which llhttp stops that are unrelated to where a message ends. */
const HARMLESS_STOPS = ["upgrade", "HPE_INVALID_METHOD", "HPE_INVALID_URL", "HPE_INVALID_CONSTANT"];
/**
 * Input at which llhttp stops although RFC 9112 lets a recipient go on: blanks in a chunk extension,
 * a tab in a framing field, and trailers that describe the connection. We drop these trailers.
 */
const ALLOWED_BY_RFC = new RegExp(
  [
    /\n[\da-f]+(?:;[^\r]*)?[\t ]/,
    /\n(?:content-length|transfer-encoding|connection):[^\r]*\t/,
    /\n0+(?:;[^\r]*)?\r\n(?:[^\r]+\r\n)*?(?:content-length|transfer-encoding|connection):/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "i",
);

export const target: Target = {
  makeCase(dice) {
    const isRequest = !dice.oneIn(3);
    const text = dice.list(1, 3, () => message(dice, isRequest)).join("");
    const input = mutate(dice, Buffer.from(text, "latin1"), WORDS);
    return { input, check: (bytes, cuts) => check(bytes, cuts, isRequest) };
  },
};

function check(input: Buffer, dice: Dice, isRequest: boolean): boolean {
  const ours = read([input], isRequest);
  expectSame("depends on chunk borders", read(dice.chunks(input), isRequest), ours);
  const { messages, stop } = readWithLlhttp(input, isRequest);
  for (const [index, own] of ours.entries()) {
    const other = messages[index];
    // Another protocol follows after 101.
    if (!isRequest && own.start === "101") break;
    // RFC 9112 §6.3: no interim response has a body. llhttp knows only 100 to 103.
    if (!isRequest && own.start > "103" && own.start < "200") break;
    if (
      (!other && HARMLESS_STOPS.includes(stop ?? "")) ||
      (!other && ALLOWED_BY_RFC.test(input.toString("latin1")))
    )
      break;

    if (!other) throw new CheckFailure(`accepts a message at which llhttp stops with ${stop}`, own);
    expectSame("frames differently than llhttp", [own.start, own.body], [other.start, other.body]);
    if (own.isKept && !other.isKept && !ALLOWED_BY_RFC.test(input.toString("latin1")))
      throw new CheckFailure("keeps a connection that llhttp closes", own);
  }
  return ours.length > 0;
}

function message(dice: Dice, isRequest: boolean): string {
  const version = dice.oneIn(6) ? "HTTP/1.0" : "HTTP/1.1";
  const start = isRequest
    ? `${dice.pick(["GET", "POST", "PUT", "HEAD"])} ${dice.pick(["/", "/a?b=c", "http://a/b"])} ${version}`
    : `${version} ${dice.pick(["200 OK", "200 OK", "404", "204 ", "304 Not Modified", "100 Continue"])}`;
  const data = (): string => dice.pick(["a", "hello", "0\r\n\r\n", "GET / HTTP/1.1\r\n\r\n"]);
  const chunk = (text: string): string =>
    `${text.length.toString(16)}${dice.pick(["", "", ";a", ";a=b", ';a="b;c"'])}\r\n${text}\r\n`;
  const [whole, trailer] = [data(), dice.oneIn(3) ? `${dice.pick(FIELDS)}\r\n` : ""];
  const [framing, body] = dice.pick<readonly [string, string]>([
    [isRequest ? "X-B: c" : "Content-Length: 0", ""],
    [`Content-Length: ${whole.length}`, whole],
    [
      "Transfer-Encoding: chunked",
      `${dice.list(0, 3, data).map(chunk).join("")}0\r\n${trailer}\r\n`,
    ],
  ]);
  return [start, ...dice.list(0, 2, () => dice.pick(FIELDS)), framing, "", body].join("\r\n");
}

interface OpenMessage extends Omit<FramedMessage, "body"> {
  readonly decoder: ChunkedDecoder | undefined;
  left: number;
  body: string;
}

/** Returns the complete messages before the first error, or up to the one that closes the connection. */
function read(chunks: readonly Buffer[], isRequest: boolean): FramedMessage[] {
  const heads = new HeadReader(HEAD_BYTES);
  const scanner = new FieldScanner(isRequest ? REQUEST_ROLES : RESPONSE_ROLES);
  const messages: FramedMessage[] = [];
  let open: OpenMessage | undefined;
  tryParse(MessageError, () => {
    for (let rest of chunks) {
      while (rest.length > 0) {
        if (!open) {
          const text = heads.read(rest);
          if (text === undefined) break;
          [open, rest] = [parseMessageHead(text, scanner, isRequest), heads.takeRest()];
        }
        rest = rest.subarray(readBody(open, rest));
        if (open.decoder ? open.decoder.trailers === undefined : open.left > 0) break;
        messages.push({ start: open.start, body: open.body, isKept: open.isKept });
        if (!open.isKept) return;
        open = undefined;
      }
    }
  });
  return messages;
}

function parseMessageHead(text: string, scanner: FieldScanner, isRequest: boolean): OpenMessage {
  const head = isRequest
    ? parseRequestHead(text, scanner)
    : parseResponseHead(text, "GET", scanner);
  const { lines, isChunked, length = 0 } = head.fields;
  if (/^(?:content[-_]length|transfer[-_]encoding)\s*:/im.test(lines))
    throw new CheckFailure("forwards a field that frames the message", lines);
  const end: BodyEnd = "bodyEnd" in head ? head.bodyEnd : isChunked ? "last chunk" : length;
  return {
    start: "target" in head ? head.target : String(head.status),
    isKept: head.isKept,
    decoder: end === "last chunk" ? new ChunkedDecoder() : undefined,
    left: typeof end === "number" ? end : Infinity,
    body: "",
  };
}

/** Returns the number of bytes that belong to the body. */
function readBody(open: OpenMessage, bytes: Buffer): number {
  const take = (from: number, to: number): void =>
    void (open.body += bytes.toString("latin1", from, to));
  if (open.decoder) return open.decoder.read(bytes, take);
  const used = Math.min(open.left, bytes.length);
  take(0, used);
  open.left -= used;
  return used;
}

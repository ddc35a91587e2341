/** Reads HTTP/1.1 messages with llhttp, the parser of `node:http`. */
import { createRequire } from "node:module";

export interface FramedMessage {
  /** The target of a request, or the status of a response. */
  readonly start: string;
  readonly body: string;
  readonly isKept: boolean;
}

export interface Framing {
  /** The complete messages. */
  readonly messages: readonly FramedMessage[];
  /** The reason why the rest was not read. Undefined if the parser waits for more. */
  readonly stop: string | undefined;
}

interface NativeParser {
  [callback: number]: unknown;
  initialize(type: number, resource: object, headBytesMax: number): void;
  execute(bytes: Buffer): number | { readonly code: string };
  close(): void;
}

type Constant =
  | "REQUEST"
  | "RESPONSE"
  | `kOn${"Headers" | "HeadersComplete" | "Body" | "MessageComplete"}`;

// Node has no public way to use the parser without a socket.
const { HTTPParser } = createRequire(import.meta.url)("_http_common") as {
  readonly HTTPParser: (new () => NativeParser) & Readonly<Record<Constant, number>>;
};

export function readWithLlhttp(bytes: Buffer, isRequest: boolean): Framing {
  const parser = new HTTPParser();
  parser.initialize(isRequest ? HTTPParser.REQUEST : HTTPParser.RESPONSE, {}, 2 ** 24);
  const messages: FramedMessage[] = [];
  let [url, start, body, isKept, isUpgrade] = ["", "", "", false, false];
  // Long message heads arrive in parts, and only the first part has the request target.
  parser[HTTPParser.kOnHeaders] = (_fields: unknown, part: string) => (url += part);
  parser[HTTPParser.kOnHeadersComplete] = (...head: readonly unknown[]) => {
    const [, , , , target, status, , upgrade, keepAlive] = head;
    start = isRequest && typeof target !== "string" ? url : String(isRequest ? target : status);
    [isKept, isUpgrade] = [keepAlive === true, upgrade === true];
    return 0;
  };
  parser[HTTPParser.kOnBody] = (part: Buffer) => (body += part.toString("latin1"));
  parser[HTTPParser.kOnMessageComplete] = () => {
    if (!isUpgrade) messages.push({ start, body, isKept });
    [url, body] = ["", ""];
  };
  const result = bytes.length === 0 ? 0 : parser.execute(bytes);
  parser.close();
  if (isUpgrade) return { messages, stop: "upgrade" };
  return { messages, stop: typeof result === "number" ? undefined : result.code };
}

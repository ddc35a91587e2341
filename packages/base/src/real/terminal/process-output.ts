/** Builds the input and output of `Io` from the streams of a process. Each stream decides for itself. */
import { fstatSync } from "node:fs";
import { backgroundClock } from "../real-clock.ts";
import { type EscapedOutput, escapedOutput } from "./escaped-output.ts";
import { isBackgroundJob } from "./foreground.ts";
import type { Io } from "./io.ts";
import { StatusLine } from "./status-line.ts";
import { COLOURED, PLAIN, type Style, wantsColour } from "./style.ts";

interface Streams extends Pick<NodeJS.Process, "stdout" | "stderr" | "env"> {
  /** Few commands read their input, and opening it takes time. */
  readonly openStdin: () => NodeJS.ReadStream;
}
type ProcessOutput = Omit<Io, "program" | "terminal" | "parent" | "signal">;

/** Width of a terminal that reports none. */
const DEFAULT_COLUMNS = 80;

/** A supervised process writes a log, so it gets no styles. */
export function processOutput(streams: Streams, isSupervised: boolean): ProcessOutput {
  const { openStdin, stdout, stderr, env } = streams;
  const styleFor = ({ isTTY }: NodeJS.WriteStream): Style | undefined =>
    !isSupervised && wantsColour(isTTY, env) ? COLOURED : undefined;
  const [style, errStyle] = [styleFor(stdout), styleFor(stderr)];
  const statusLine = isSupervised ? undefined : openStatusLine(streams, errStyle ?? PLAIN);
  const outputOf = (stream: NodeJS.WriteStream): EscapedOutput =>
    escapedOutput({
      write: (chunk) => {
        if (stream.isTTY) statusLine?.makeRoomFor(chunk);
        stream.write(chunk);
      },
      isTerminal: stream.isTTY,
      hasColour: styleFor(stream) !== undefined,
    });
  const [out, err] = [outputOf(stdout), outputOf(stderr)];
  return {
    out: out.text,
    outBytes: out.bytes,
    err: (text, exemption) =>
      err.text(errStyle && !exemption ? text.replace(/^Warning:/, errStyle.warn) : text, exemption),
    style,
    errStyle,
    statusLine,
    env,
    stdin: statusLine
      ? holdingInput(openStdin(), statusLine)
      : { [Symbol.asyncIterator]: () => openStdin()[Symbol.asyncIterator]() },
    isTerminal: stdout.isTTY,
    isErrTerminal: stderr.isTTY,
    columns: stdout.columns,
  };
}

function openStatusLine({ stdout, stderr, env }: Streams, style: Style): StatusLine | undefined {
  if (!stderr.isTTY || env["TERM"] === "dumb") return undefined;
  // The reader of a pipe, such as `less` or `grep`, writes to the same terminal.
  const target = fstatSync(stdout.fd);
  if (target.isFIFO() || target.isSocket()) return undefined;
  const columns = (): number | undefined =>
    isBackgroundJob() ? undefined : stderr.columns || DEFAULT_COLUMNS;
  const write = (text: string): void => void stderr.write(text);
  return new StatusLine({ write, columns, style }, backgroundClock());
}

/** Hides the status line while the user types, and until a piped program has begun to write. */
function holdingInput(stdin: NodeJS.ReadStream, statusLine: StatusLine): AsyncIterable<Uint8Array> {
  let hasBegun = false;
  return {
    [Symbol.asyncIterator]: () => {
      const chunks = stdin[Symbol.asyncIterator]();
      return {
        next: () => {
          const mayAsk = stdin.isTTY || !hasBegun;
          hasBegun = true;
          return mayAsk ? statusLine.hold(() => chunks.next()) : chunks.next();
        },
        return: async () => (await chunks.return?.()) ?? { done: true, value: undefined },
      };
    },
  };
}

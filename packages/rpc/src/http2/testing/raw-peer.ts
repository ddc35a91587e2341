/**
 * One end of a connection in a test. It sends arbitrary frames, valid or not, and collects the
 * frames that come back and the events of the connection under test.
 */
import { concatBytes, VirtualClock } from "@sagong/base";
import {
  DEFAULT_FRAME_BYTES,
  FRAME_BYTES_LIMIT,
  type Frame,
  type Setting,
} from "../frames/frame.ts";
import { FrameParser } from "../frames/frame-parser.ts";
import { FrameWriter } from "../frames/frame-writer.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import { HpackDecoder } from "../hpack/hpack-decoder.ts";
import { HpackEncoder } from "../hpack/hpack-encoder.ts";

/** Larger than any list in a test. */
const LIST_BYTES_MAX = 1_000_000;

interface TestedConnection<Event> {
  readonly hasOutput: boolean;
  receive(bytes: Uint8Array): void;
  takeEvents(): readonly Event[];
  takeOutput(): readonly Uint8Array[];
}

export abstract class RawPeer<Event extends { readonly kind: string }> {
  abstract readonly connection: TestedConnection<Event>;
  readonly clock: VirtualClock = new VirtualClock();
  readonly encoder: HpackEncoder = new HpackEncoder();
  /** Everything that came back since the last `forget`. */
  readonly frames: Frame[] = [];
  readonly events: Event[] = [];
  /** Number of bytes at the start of the output that are not frames. */
  protected prefaceLeft = 0;
  protected readonly writer: FrameWriter = new FrameWriter();
  readonly #parser = new FrameParser({ frameBytesMax: FRAME_BYTES_LIMIT });
  readonly #decoder = new HpackDecoder({ listBytesMax: LIST_BYTES_MAX });

  /** Exchanges SETTINGS and acknowledgements. */
  open(settings: readonly Setting[] = []): this {
    this.write((writer) => {
      writer.settings(settings);
      writer.settingsAck();
    });
    return this.clearReceived();
  }

  /** Sends frames. Afterwards the answers are in `frames` and `events`. */
  write(write: (writer: FrameWriter) => void): this {
    write(this.writer);
    return this.sendRaw(concatBytes(this.writer.take()));
  }

  sendRaw(bytes: Uint8Array): this {
    this.connection.receive(bytes);
    return this.read();
  }

  /** Sends HEADERS: by default the head of a successful response. */
  headers(
    streamId: number,
    {
      fields = OK,
      endStream = false,
    }: { fields?: readonly HeaderField[]; endStream?: boolean } = {},
  ): this {
    const block = this.encoder.encode(fields);
    return this.write((writer) =>
      writer.headers(streamId, block, { endStream, frameBytesMax: DEFAULT_FRAME_BYTES }),
    );
  }

  data(streamId: number, bytes: number, endStream = false): this {
    return this.write((writer) => writer.data(streamId, new Uint8Array(bytes), { endStream }));
  }

  /** Reads all output and events of the connection. */
  read(): this {
    this.events.push(...this.connection.takeEvents());
    while (this.connection.hasOutput) {
      for (const part of this.connection.takeOutput()) {
        // A copy, because the parser's frames are views and are kept.
        const bytes = part.slice(Math.min(this.prefaceLeft, part.length));
        this.prefaceLeft -= part.length - bytes.length;
        this.#parser.parse(bytes, (frame) => this.frames.push(frame));
      }
      this.events.push(...this.connection.takeEvents());
    }
    return this;
  }

  clearReceived(): this {
    this.frames.length = 0;
    this.events.length = 0;
    return this;
  }

  /** The fields of a received HEADERS frame. Must be called once for each frame, in order. */
  fields(frame: Frame | undefined): string[] {
    if (frame?.kind !== "headers") return [];
    return this.#decoder
      .decode(frame.fragment)
      .fields.map(({ name, value }) => `${name}: ${value}`);
  }

  /** The error code of the last GOAWAY, if there was one. */
  get goaway(): number | undefined {
    const frame = this.frames.findLast(({ kind }) => kind === "goaway");
    return frame?.kind === "goaway" ? frame.errorCode : undefined;
  }

  /** The error code of the stream's RST_STREAM, if there was one. */
  resetCodeOf(streamId: number): number | undefined {
    const frame = this.frames.find((one) => one.kind === "rst-stream" && one.streamId === streamId);
    return frame?.kind === "rst-stream" ? frame.errorCode : undefined;
  }

  /** The kinds of the received frames, for an overview. */
  get kinds(): string[] {
    return this.frames.map(({ kind }) => kind);
  }

  get eventKinds(): string[] {
    return this.events.map(({ kind }) => kind);
  }
}

export function fieldsOf(fields: Readonly<Record<string, string>>): HeaderField[] {
  return Object.entries(fields).map(([name, value]) => ({ name, value }));
}

export const OK: readonly HeaderField[] = fieldsOf({ ":status": "200" });

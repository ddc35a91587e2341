import { concatBytes } from "@sagong/base";
import type { HeaderField } from "../../src/http2/hpack/header-field.ts";
import { RawServer as FrameServer } from "../../src/http2/testing/raw-server.ts";
import { settings, SETTINGS_ACK } from "./frame-bytes.ts";

/** A test server that is given its frames as bytes. */
export class RawServer extends FrameServer {
  /** Like `open`, with settings as pairs. */
  openWith(...list: readonly (readonly [id: number, value: number])[]): this {
    return this.send(settings(...list), SETTINGS_ACK).clearReceived();
  }

  send(...frames: readonly Uint8Array[]): this {
    return this.sendRaw(concatBytes(frames));
  }

  /** HEADERS of an answer, or of trailers. */
  respond(
    streamId: number,
    fields: readonly HeaderField[],
    { endStream }: { readonly endStream: boolean },
  ): this {
    return this.headers(streamId, { fields, endStream });
  }
}

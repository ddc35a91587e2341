/** The events of a connection. Byte arrays are views: copy data that you keep. */
import type { HeaderField } from "../hpack/header-field.ts";

/** Events of both sides. */
export type ConnectionEvent =
  /** A part of a message's content. Counts against the flow-control windows until it is consumed. */
  | {
      readonly kind: "data";
      readonly streamId: number;
      readonly data: Uint8Array;
      readonly endStream: boolean;
    }
  /** The end of a message that has trailers. */
  | {
      readonly kind: "trailers";
      readonly streamId: number;
      readonly fields: readonly HeaderField[];
    }
  /** The stream ended early: the peer reset it, or made an error. */
  | { readonly kind: "reset"; readonly streamId: number; readonly errorCode: number }
  /** The stream accepts data again, after `send` returned false. */
  | { readonly kind: "writable"; readonly streamId: number }
  /** The answer to `ping`. */
  | { readonly kind: "pong"; readonly data: Uint8Array }
  /** The last event: all streams are gone. Send the rest of `takeOutput`, and close the socket. */
  | { readonly kind: "closed"; readonly errorCode: number; readonly message: string };

export type ServerEvent =
  | ConnectionEvent
  /** A PING that waits for `answerProbe`: see probe-answers.ts. */
  | { readonly kind: "probe" }
  /** A valid request (RFC 9113 §8.3.1). Its stream may already be gone: check `isOpen`. */
  | {
      readonly kind: "request";
      readonly streamId: number;
      readonly fields: readonly HeaderField[];
      readonly endStream: boolean;
    };

export type ClientEvent =
  | ConnectionEvent
  /** A valid final response (§8.3.2). Interim responses (1xx) are not reported. */
  | {
      readonly kind: "response";
      readonly streamId: number;
      readonly fields: readonly HeaderField[];
      readonly endStream: boolean;
    }
  /** The server has certainly not processed this request (§8.7). The request can be sent again. */
  | { readonly kind: "unprocessed"; readonly streamId: number; readonly message: string }
  /**
   * The server's SETTINGS have arrived, and `canOpen` may have changed. The first SETTINGS frame
   * completes the server's preface.
   */
  | { readonly kind: "settings" }
  /** Streams can be opened again, after `canOpen` was false. */
  | { readonly kind: "openable" }
  /** No more streams will be opened. Open streams continue. */
  | { readonly kind: "draining" };

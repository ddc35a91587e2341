/** The client's side of one HTTP/2 connection. For its responsibilities and its use see `Connection`. */
import { encodeUtf8 } from "@sagong/base";
import { CLIENT_PREFACE, DEFAULT_WINDOW, SettingId } from "../frames/frame.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import { ClientState } from "./client-state.ts";
import { Connection } from "./connection.ts";
import type { ConnectionLimits } from "./limits.ts";
import type { ConnectionDependencies } from "./server-connection.ts";

export interface RequestOptions {
  /** Whether the request has no content. */
  readonly endStream: boolean;
  /** Fields of this request only. They follow the fields that many requests share. */
  readonly ownFields?: readonly HeaderField[] | undefined;
  /** Whether the caller consumes the response's content as soon as it arrives. */
  readonly isReadAtOnce?: boolean;
}

export class ClientConnection extends Connection<ClientState> {
  constructor(limits: ConnectionLimits, { clock, windowBudget }: ConnectionDependencies) {
    super(new ClientState({ limits, clock, windowBudget, holdsConnectionWindow: false }));
    const { writer } = this.state;
    writer.writeRaw(encodeUtf8(CLIENT_PREFACE)); // A client begins with the preface (§3.4).
    writer.settings([
      { id: SettingId.enablePush, value: 0 },
      { id: SettingId.initialWindowSize, value: limits.streamWindow },
      { id: SettingId.maxHeaderListSize, value: limits.headerListBytesMax },
    ]);
    const more = limits.connectionWindow - DEFAULT_WINDOW;
    if (more > 0) writer.windowUpdate(0, more);
  }

  /**
   * Whether a request can be sent now. If not, check again on the `openable` event. That event is
   * never emitted after `draining`.
   */
  get canOpen(): boolean {
    return this.state.canOpen;
  }

  /**
   * Opens a stream with a request's headers, and returns the stream number. `canOpen` must be true.
   * The `fields` list must never change: once the server knows the fields, later requests only copy
   * the encoded bytes.
   */
  request(fields: readonly HeaderField[], options: RequestOptions): number {
    const { endStream, ownFields, isReadAtOnce } = options;
    const stream = this.state.open();
    this.state.sender.headers(stream, fields, { endStream, isShared: true, ownFields });
    if (isReadAtOnce) this.state.openWindow(stream);
    return stream.id;
  }

  /** Ends the connection when all open streams have ended. The caller must enforce a timeout. */
  shutdown(): void {
    this.state.drain();
    this.state.closeIfDrained();
  }

  /** A server's preface is a normal frame (§3.4). */
  protected readPreface(bytes: Uint8Array): Uint8Array {
    return bytes;
  }
}

/** The interface for code that serves a stream of a connection and receives the stream's events. */
import type { Clock } from "@sagong/base";
import type { PeerIdentity } from "../../handler.ts";
import type { PeerCertificateInfo } from "../../listener/peer-identity.ts";
import type { RpcError } from "../../status.ts";
import type { ServerConnection } from "../connection/server-connection.ts";

export interface StreamHandler {
  /**
   * Handles content of the request. `bytes` is a view: copy data that you keep. If `isLast` is
   * true, `onEnd` follows at once.
   */
  onData(bytes: Uint8Array, isLast: boolean): void;
  /** The request has ended. */
  onEnd(): void;
  /** The connection accepts more of the response. */
  onWritable(): void;
  /** The server is shutting down: streams that would never end must end now. */
  onShutdown(): void;
  /** The client has cancelled the stream, or the connection has ended. Nothing more is sent. */
  onCancel(error: RpcError): void;
}

/** The data that all streams of one connection share. */
export interface StreamHost {
  readonly connection: ServerConnection;
  readonly clock: Clock;
  readonly peer: string;
  readonly peerIdentity: PeerIdentity | undefined;
  readonly shownCertificate: PeerCertificateInfo | undefined;
  /** Must be called after data was passed to the connection. */
  wake(): void;
  /** Unregisters the user of an ended stream. That user gets no more events. */
  ended(streamId: number): void;
}

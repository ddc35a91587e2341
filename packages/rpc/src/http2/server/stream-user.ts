/** The interface for code that answers a stream of a connection. It receives the stream's events. */
import type { Clock } from "@sagong/base";
import type { PeerIdentity } from "../../handler.js";
import type { PeerCertificateInfo } from "../../listener/peer-identity.js";
import type { RpcError } from "../../status.js";
import type { ServerConnection } from "../connection/server-connection.js";

export interface StreamUser {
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
  /** The client or the end of the connection has ended the stream. Nothing more is sent. */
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
  /** Removes the user of a stream that has ended. It gets no more events. */
  ended(streamId: number): void;
}

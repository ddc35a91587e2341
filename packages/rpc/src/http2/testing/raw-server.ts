/** The server's end of a `ClientConnection` in a test. */
import { ClientConnection } from "../connection/client-connection.ts";
import type { ClientEvent } from "../connection/connection-event.ts";
import { type ConnectionLimits, DEFAULT_LIMITS } from "../connection/limits.ts";
import { CLIENT_PREFACE } from "../frames/frame.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import { fieldsOf, RawPeer } from "./raw-peer.ts";

export const POST: readonly HeaderField[] = fieldsOf({
  ":method": "POST",
  ":scheme": "http",
  ":path": "/a/b",
  ":authority": "localhost",
}).map((field) => ({ ...field, indexing: "incremental" as const }));

export class RawServer extends RawPeer<ClientEvent> {
  readonly connection: ClientConnection;

  constructor(limits: Partial<ConnectionLimits> = {}) {
    super();
    this.prefaceLeft = CLIENT_PREFACE.length;
    this.connection = new ClientConnection({ ...DEFAULT_LIMITS, ...limits }, this);
    this.read();
  }

  /** Makes the client open a stream. If `endStream` is false, the request stays open. */
  request({ endStream = true }: { readonly endStream?: boolean } = {}): number {
    const streamId = this.connection.request(POST, { endStream });
    this.read();
    return streamId;
  }
}

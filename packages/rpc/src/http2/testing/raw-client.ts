/** The client's end of a `ServerConnection` in a test. */
import { encodeUtf8 } from "@sagong/base";
import type { ServerEvent } from "../connection/connection-event.ts";
import { type ConnectionLimits, DEFAULT_LIMITS } from "../connection/limits.ts";
import { ServerConnection } from "../connection/server-connection.ts";
import { CLIENT_PREFACE, type Setting } from "../frames/frame.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import { fieldsOf, RawPeer } from "./raw-peer.ts";

export const GET: readonly HeaderField[] = fieldsOf({
  ":method": "GET",
  ":scheme": "http",
  ":path": "/",
  ":authority": "localhost",
});

export class RawClient extends RawPeer<ServerEvent> {
  readonly connection: ServerConnection;

  constructor(limits: Partial<ConnectionLimits> = {}) {
    super();
    this.connection = new ServerConnection({ ...DEFAULT_LIMITS, ...limits }, this);
  }

  /** Sends the client preface, and then exchanges SETTINGS. */
  override open(settings?: readonly Setting[]): this {
    this.writer.writeRaw(encodeUtf8(CLIENT_PREFACE));
    return super.open(settings);
  }

  /** Sends the HEADERS of a request. */
  request(
    streamId: number,
    {
      fields = GET,
      endStream = true,
    }: { fields?: readonly HeaderField[]; endStream?: boolean } = {},
  ): this {
    return this.headers(streamId, { fields, endStream });
  }
}

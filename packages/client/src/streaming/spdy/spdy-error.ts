/** The peer's bytes are not valid SPDY/3. The connection cannot be used any more. */
export class SpdyError extends RangeError {
  override readonly name: string = "SpdyError";
}

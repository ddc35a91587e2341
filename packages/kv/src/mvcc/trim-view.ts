/** A view keeps its whole buffer alive. Returns a copy if that buffer is more than twice as large. */
export function trimView(bytes: Uint8Array): Uint8Array {
  return isSmallView(bytes) ? new Uint8Array(bytes) : bytes;
}

export function isSmallView(bytes: Uint8Array): boolean {
  return 2 * bytes.length < bytes.buffer.byteLength;
}

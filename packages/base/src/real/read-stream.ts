/** Reads the whole stream. Rejects with `tooLarge()` as soon as it has more than `limitBytes`. */
export async function readStream(
  stream: AsyncIterable<Uint8Array>,
  limitBytes: number,
  tooLarge: (bytes: number) => Error = () => new Error(`it has more than ${limitBytes} bytes`),
): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of stream) {
    bytes += part.length;
    if (bytes > limitBytes) throw tooLarge(bytes);
    parts.push(part);
  }
  return Buffer.concat(parts, bytes);
}

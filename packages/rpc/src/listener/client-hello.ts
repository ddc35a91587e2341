/**
 * Reads a TLS client's first message before the handshake (RFC 8446 §4.1.2), to find out whether
 * the message contains a server name. Pure.
 */

const HANDSHAKE_RECORD = 0x16;
const CLIENT_HELLO = 1;
const SERVER_NAME = 0;
/** The size of a TLS record's header: type, version and length. */
const RECORD_HEAD_BYTES = 5;
/** The size of a handshake message's header: type and length. */
const MESSAGE_HEAD_BYTES = 4;
/** The size of the ClientHello's fields `version` and `random`. */
const FIXED_BYTES = 34;
/** Maximum size of a ClientHello. With post-quantum keys, it has about 2,000 bytes. */
const BYTES_MAX = 16 * 1024;

/**
 * Whether the client names a server. Undefined until there are enough bytes. False if this is not a
 * client hello; the handshake then refuses it.
 */
export function hasServerName(bytes: Buffer): boolean | undefined {
  const message = assembleClientHello(bytes);
  if (message === undefined) return bytes.length > BYTES_MAX ? false : undefined;
  try {
    return hasExtension(message, SERVER_NAME);
  } catch (error) {
    if (error instanceof RangeError) return false; // A length in the message leads beyond its end.
    throw error;
  }
}

/**
 * Assembles the ClientHello from its records. Returns undefined if more bytes are needed, and an
 * empty buffer for any other kind of message.
 */
function assembleClientHello(bytes: Buffer): Buffer | undefined {
  const parts: Buffer[] = [];
  for (let at = 0; at + RECORD_HEAD_BYTES <= bytes.length;) {
    if (bytes[at] !== HANDSHAKE_RECORD) return Buffer.alloc(0);
    const start = at + RECORD_HEAD_BYTES;
    at = start + bytes.readUInt16BE(start - 2);
    parts.push(bytes.subarray(start, at));
  }
  const message = Buffer.concat(parts);
  if (bytes.length > 0 && bytes[0] !== HANDSHAKE_RECORD) return Buffer.alloc(0);
  if (message.length > 0 && message[0] !== CLIENT_HELLO) return Buffer.alloc(0);
  if (message.length < MESSAGE_HEAD_BYTES) return undefined;
  const end = MESSAGE_HEAD_BYTES + message.readUIntBE(1, 3);
  return message.length < end ? undefined : message.subarray(MESSAGE_HEAD_BYTES, end);
}

/** Whether the message has the extension. Throws a RangeError if the message ends too early. */
function hasExtension(message: Buffer, wanted: number): boolean {
  let at = FIXED_BYTES;
  at += 1 + message.readUInt8(at); // The session id.
  at += 2 + message.readUInt16BE(at); // The ciphers.
  at += 1 + message.readUInt8(at); // The compression methods.
  if (at === message.length) return false;
  for (at += 2; at < message.length; at += 4 + message.readUInt16BE(at + 2)) {
    if (message.readUInt16BE(at) === wanted) return true;
  }
  return false;
}

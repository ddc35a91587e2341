/**
 * Small values with a checksum: the applied mark, leases, and attributes of members. LevelDB has
 * checksums for its blocks, but does not check them when it reads. Without our own checksum, a
 * flipped bit could change the TTL of a lease on this member only, or prevent entries from being
 * applied.
 *
 *     SEAL (1) | CRC-32C of key and message (4), little-endian | message
 *
 * Older values without a seal begin with the tag of one of their first four fields, or are empty.
 * They are accepted unchanged.
 */
import { crc32c } from "@sagong/base";
import { MessageDecodeError } from "@sagong/rpc/message";
import { DamagedDatabaseError } from "./damaged-database-error.ts";
import { setU32, readU32 } from "./version-block.ts";

/** Differs in at least three bits from the first byte of any value without a seal. */
const SEAL = 0x73;
const HEAD_BYTES = 5;
const UNSEALED_TAGS: readonly (number | undefined)[] = [undefined, 0x08, 0x10, 0x18, 0x20];

export function sealValue(key: Uint8Array, message: Uint8Array): Uint8Array {
  const value = new Uint8Array(HEAD_BYTES + message.length);
  value[0] = SEAL;
  setU32(value, 1, crc32c(message, crc32c(key)));
  value.set(message, HEAD_BYTES);
  return value;
}

/**
 * Returns the result of `decode` for the message. Throws `DamagedDatabaseError`. `what` returns the
 * name of the value for the error message.
 */
export function decodeWithChecksum<T>(
  [key, value]: readonly [key: Uint8Array, value: Uint8Array],
  what: () => string,
  { decode }: { readonly decode: (message: Uint8Array) => T },
): T {
  const message = value[0] === SEAL ? value.subarray(HEAD_BYTES) : value;
  const isIntact =
    value[0] === SEAL
      ? value.length >= HEAD_BYTES && crc32c(message, crc32c(key)) === readU32(value, 1)
      : UNSEALED_TAGS.includes(value[0]);
  if (!isIntact) throw new DamagedDatabaseError(`${what()} is damaged`);
  try {
    return decode(message);
  } catch (error) {
    if (!(error instanceof MessageDecodeError)) throw error;
    throw new DamagedDatabaseError(`${what()}: ${error.message}`, { cause: error });
  }
}

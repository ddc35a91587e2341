/**
 * The keys of a program. Each program uses one set with few keys, so that its requests affect each
 * other.
 */

export interface KeySet {
  readonly name: string;
  /** The keys that requests name. */
  readonly keys: readonly Uint8Array[];
  /** More keys, which only transactions with many puts write. */
  readonly crowd: readonly Uint8Array[];
}

const CROWD_KEYS = 200;
const NAMED_KEYS = 8;

export function keySets(): readonly KeySet[] {
  const long = (length: number, end = ""): string => "l".repeat(length) + end;
  const crowd = Array.from({ length: CROWD_KEYS }, (_, i) => bytesOf(`k/${i.toString(3)}`));
  const of = (name: string, keys: readonly string[]): KeySet => ({
    name,
    keys: keys.map(bytesOf),
    crowd: [],
  });
  return [
    of("plain", ["a", "a/1", "a/2", "b", "b\0", "ba", "d/x", "z"]),
    of("binary", ["\0", "\0\0", "\0\xff", "a", "a\xff", "\x80", "\xff", "\xff\xff"]),
    // The lengths cross the limits of one-byte and two-byte length fields, including varints.
    of("long", [
      "l",
      long(127),
      long(128),
      long(255, "a"),
      long(255, "b"),
      long(16_384),
      long(65_536),
      "m",
    ]),
    { name: "crowded", keys: crowd.slice(0, NAMED_KEYS), crowd },
  ];
}

function bytesOf(text: string): Uint8Array {
  return Uint8Array.from(Buffer.from(text, "latin1"));
}

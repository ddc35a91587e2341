/** Header lists for the targets of HTTP/2 and HPACK. */
import type { HeaderField } from "@sagong/rpc/parsers";
import type { Dice } from "./dice.ts";

export const REQUEST: readonly HeaderField[] = [
  { name: ":method", value: "POST" },
  { name: ":scheme", value: "http" },
  { name: ":path", value: "/a" },
  { name: ":authority", value: "b", indexing: "incremental" },
];

export function randomFields(dice: Dice): HeaderField[] {
  return dice.list(0, 5, () => ({
    name: dice.pick(["a", "b", "cookie", "accept", "x-longer-name", "grpc-timeout"]),
    value: dice.choose(
      () => dice.pick(["", "1", "application/grpc"]),
      () => dice.bytes(dice.size(1_500)).toString("base64"),
      () => dice.list(1, 9, () => String.fromCharCode(0x80 + dice.below(0x80))).join(""),
    ),
    indexing: dice.pick(["incremental", "incremental", "without", "never"] as const),
  }));
}

/** Names and values, alternating. */
export function flatFields(fields: readonly HeaderField[]): string[] {
  return fields.flatMap(({ name, value }) => [name, value]);
}

/** Leaves out the fields that `node:http2` drops silently because of their characters. */
export function plainFields(flat: readonly string[]): string[] {
  return flat.flatMap((name, at) => {
    const value = flat[at + 1] ?? "";
    const isPlain = /^:?[a-z\d-]+$/.test(name) && /^(?! )[ -~\x80-\xff]*(?<! )$/.test(value);
    const isBadHost = name === "host" && /[^\w.:-]/.test(value);
    return at % 2 === 0 && isPlain && !isBadHost ? [name, value] : [];
  });
}

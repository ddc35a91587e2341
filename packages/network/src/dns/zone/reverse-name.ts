import { ipFamilyOf, parseIp } from "@sagong/api/meta";

/** The name of an address's PTR record. Undefined if `address` is invalid. */
export function reverseName(address: string): string | undefined {
  if (ipFamilyOf(address) === "IPv4") {
    return `${address.split(".").toReversed().join(".")}.in-addr.arpa`;
  }
  const ip = parseIp(address);
  if (ip === undefined) return undefined;
  const digits = ip.value.toString(16).padStart(32, "0");
  return `${digits.split("").toReversed().join(".")}.ip6.arpa`;
}

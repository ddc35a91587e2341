/** Recognizes IP addresses by their text. Pure code cannot use `node:net`. */

const BYTE = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
const V4 = new RegExp(`^(?:${BYTE}\\.){3}${BYTE}$`);
const GROUP = /^[0-9a-fA-F]{1,4}$/;

export const IP_ERROR = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";

export type IpFamily = "IPv4" | "IPv6";

/** The address family. Undefined if the text is not an IP address. */
export function ipFamilyOf(text: string): IpFamily | undefined {
  if (V4.test(text)) return "IPv4";
  return isV6(text) ? "IPv6" : undefined;
}

/** Checks an IPv6 address (RFC 4291 §2.2): eight groups, in which `::` replaces groups of zeros. */
function isV6(text: string): boolean {
  const halves = text.split("::");
  if (halves.length > 2 || !text.includes(":")) return false;
  const groups = halves.map((half) => (half === "" ? [] : half.split(":")));
  const last = groups.at(-1)?.at(-1) ?? "";
  const isMapped = V4.test(last);
  const all = groups.flat();
  const plain = isMapped ? all.slice(0, -1) : all;
  const count = plain.length + (isMapped ? 2 : 0);
  return (
    plain.every((group) => GROUP.test(group)) && (halves.length === 2 ? count < 8 : count === 8)
  );
}

const LOOPBACK = /^(?:127\.|::1$)/;
const SPECIAL: readonly { readonly form: RegExp; readonly error: string }[] = [
  {
    form: LOOPBACK,
    error: "may not be in the loopback range (127.0.0.0/8, ::1/128)",
  },
  {
    form: /^(?:169\.254\.|fe[89ab])/i,
    error: "may not be in the link-local range (169.254.0.0/16, fe80::/10)",
  },
  {
    form: /^(?:224\.0\.0\.|ff02:)/i,
    error: "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)",
  },
];

/**
 * Explains why a special address cannot belong to a host. Returns undefined for an ordinary
 * address.
 */
export function specialIpError(ip: string): string | undefined {
  if (ip === "0.0.0.0" || ip === "::") return `may not be unspecified (${ip})`;
  return SPECIAL.find(({ form }) => form.test(ip))?.error;
}

export function isLoopback(ip: string): boolean {
  return LOOPBACK.test(ip);
}

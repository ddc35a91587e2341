/** Warnings about valid addresses in an unusual form (apimachinery util/validation). */
import { ipText, parseIp, parseRange, rangeText } from "../meta/ip-range.ts";

export function ipWarnings(text: string | undefined, at: string): string[] {
  const address = text?.includes(":") ? parseIp(text) : undefined;
  const canonical = address && ipText(address);
  if (canonical === undefined || canonical === text) return [];
  return [`${at}: IPv6 address "${text}" should be in RFC 5952 canonical format ("${canonical}")`];
}

/** Warnings for the status of a service or an ingress. */
export function loadBalancerWarnings({
  status,
}: {
  readonly status?:
    | { readonly loadBalancer?: { readonly ingress?: readonly WithIp[] | undefined } | undefined }
    | undefined;
}): string[] {
  return (status?.loadBalancer?.ingress ?? []).flatMap(({ ip }, i) =>
    ipWarnings(ip, `status.loadBalancer.ingress[${i}]`),
  );
}

interface WithIp {
  readonly ip?: string | undefined;
}

export function rangeWarnings(text: string, at: string): string[] {
  const range = parseRange(text);
  if (!range) return [];
  const canonical = rangeText(range);
  const { address } = range;
  const single = `${ipText(address)}/${address.family === "IPv4" ? 32 : 128}`;
  const asWritten = `${ipText(address)}/${range.prefix}`;
  if (asWritten !== canonical)
    return [
      `${at}: CIDR value "${text}" is ambiguous in this context (should be "${canonical}" or "${single}"?)`,
    ];
  if (text === canonical) return [];
  return [
    `${at}: IPv6 CIDR value "${text}" should be in RFC 5952 canonical format ("${canonical}")`,
  ];
}

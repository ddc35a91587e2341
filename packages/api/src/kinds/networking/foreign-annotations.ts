/**
 * Handles annotations that are meant for other ingress controllers. If an annotation protects an
 * ingress, Sagong's controller either applies it or refuses all requests to that ingress. All other
 * annotations are ignored with a warning.
 */
import type { Ingress } from "../../gen/networking-v1.js";
import { type IpRange, parseRange } from "../../meta/ip-range.js";
import { CLASS_ANNOTATION } from "./ingress-rules.js";

export interface ForeignSettings {
  /** Reasons why the ingress must refuse all requests. */
  readonly closedBy: readonly BlockingAnnotation[];
  /** A client must be in each of these lists. */
  readonly allowLists: readonly (readonly IpRange[])[];
  readonly denied: readonly IpRange[];
  /** Whether requests without TLS are redirected. */
  readonly needsHttps: boolean;
  /** Keys of annotations without effect. */
  readonly ignored: readonly string[];
}

export interface BlockingAnnotation {
  readonly key: string;
  /** The reason, worded to follow the annotation's name in a sentence. */
  readonly why: string;
}

const FOREIGN = anyOf(
  String.raw`(?:^|\.)ingress\.[\w.-]+/`, // ingress-nginx, Traefik, AWS, Azure, Caddy, Cilium, Pomerium
  String.raw`^kubernetes\.io/ingress\.`,
  String.raw`^[\w.-]*(?:haproxy|nginx|traefik|konghq|projectcontour|apisix|higress|ngrok|zalando)[\w.-]*/`,
  String.raw`^networking\.gke\.io/`,
);
const ALLOW_LIST =
  /\/(?:(?:white|allow)-?list(?:-source-range)?|ip[_-](?:white|allow)list|inbound-cidrs)$/;
const DENY_LIST = /\/(?:black|deny|block)-?list(?:-source-range)?$/;
/** Annotations that restrict clients, or add configuration that may do so. */
const PROTECTS = anyOf(
  "auth|jwt|oidc|mtls|mutual|client-(?:ca|cert|crl)|passthrough|tls\\.options",
  "(?:white|allow|black|deny|block)-?list|source-range|block-path|security-groups|prefix-lists",
  "snippet|config-(?:backend|frontend)|middlewares|plugin|polic(?:y|ies)$|skipper-(?:filter|predicate)",
  "modsecurity|owasp|waf|app-protect|csrf|conditions\\.|actions\\.|allowed_",
);
/**
 * Annotations that are named like those in `PROTECTS` but are safe to ignore. Ignoring them lets no
 * additional clients in.
 */
const HARMLESS = /\/(?:limit-(?:white|allow)list|.*(?:lb|load-balancing|retry|ssl)-policy)$/;
const FORCES_HTTPS =
  /\/(?:force-ssl-redirect|redirect-to-https|force-https|http-to-https|router\.tls)$/;
const SWITCHED_OFF = /^(?:false|off|no|none|)$/i;
/** Matches regular expression syntax. Some controllers interpret this syntax in paths. */
export const EXPRESSION_SYNTAX: RegExp = /[()[{*+?|^$\\]/;

export function findForeignSettings(ingress: Ingress): ForeignSettings {
  const found = Object.entries(ingress.metadata.annotations ?? {})
    .filter(([key]) => key !== CLASS_ANNOTATION && FOREIGN.test(key))
    .map(([key, value]) => ({ key, ...effectOf(key.toLowerCase(), value.trim(), ingress) }));
  return {
    closedBy: found.flatMap((one) => (one.type === "close" ? { key: one.key, why: one.why } : [])),
    allowLists: found.flatMap((one) => (one.type === "allow" ? [one.ranges] : [])),
    denied: found.flatMap((one) => (one.type === "deny" ? one.ranges : [])),
    needsHttps: found.some(({ type }) => type === "https"),
    ignored: found.filter(({ type }) => type === "ignore").map(({ key }) => key),
  };
}

type Effect =
  | { readonly type: "https" | "ignore" | "nothing" }
  | { readonly type: "allow" | "deny"; readonly ranges: readonly IpRange[] }
  | { readonly type: "close"; readonly why: string };

const UNSUPPORTED: Effect = {
  type: "close",
  why: "can restrict access, and Sagong cannot apply it",
};

function effectOf(key: string, value: string, ingress: Ingress): Effect {
  const isOff = SWITCHED_OFF.test(value);
  if (key.endsWith("/ingress.allow-http")) return { type: isOff ? "https" : "nothing" };
  if (HARMLESS.test(key)) return { type: "ignore" };
  if (ALLOW_LIST.test(key))
    return isOff ? { type: "nothing" } : addressListEffect("allow", value, ingress);
  if (DENY_LIST.test(key))
    return isOff ? { type: "nothing" } : addressListEffect("deny", value, ingress);
  if (PROTECTS.test(key)) return isOff ? { type: "nothing" } : UNSUPPORTED;
  if (FORCES_HTTPS.test(key)) return { type: isOff ? "nothing" : "https" };
  if (key.endsWith("/ssl-redirect")) {
    // The redirect needs a certificate, as in ingress-nginx. The AWS controller stores certificates
    // outside of the ingress, and the value of its annotation is a port.
    const hasTls = (ingress.spec?.tls ?? []).length > 0 || /^\d+$/.test(value);
    return { type: !isOff && hasTls ? "https" : "nothing" };
  }
  if (/\/(?:router\.entrypoints|protocols)$/.test(key)) return entryPointEffect(value);
  return key.endsWith("/scheme") && value === "internal" ? UNSUPPORTED : { type: "ignore" };
}

function addressListEffect(type: "allow" | "deny", value: string, { spec }: Ingress): Effect {
  const paths = (spec?.rules ?? []).flatMap(({ http }) => http?.paths ?? []);
  const expression = paths.find(({ path = "" }) => EXPRESSION_SYNTAX.test(path))?.path;
  if (expression !== undefined) {
    const why = `cannot protect the path ${expression}, because Sagong reads no regular expressions in ingresses`;
    return { type: "close", why };
  }
  const ranges: IpRange[] = [];
  for (const text of value.split(/[\s,]+/).filter(Boolean)) {
    const range = parseRange(text) ?? parseRange(`${text}/${text.includes(":") ? 128 : 32}`);
    if (!range)
      return { type: "close", why: `has ${JSON.stringify(text)}, expected an IP address or range` };
    ranges.push(range);
  }
  return { type, ranges };
}

/** The effect of Traefik's entry points or Kong's protocols. Unknown names may be private ports. */
function entryPointEffect(value: string): Effect {
  const names = value.split(/[\s,]+/).filter(Boolean);
  if (names.length === 0 || names.some((name) => /^(?:web|http|grpc|ws)$/.test(name)))
    return { type: "nothing" };
  return names.some((name) => /^(?:websecure|https|grpcs|wss)$/.test(name))
    ? { type: "https" }
    : UNSUPPORTED;
}

function anyOf(...patterns: readonly string[]): RegExp {
  return new RegExp(patterns.join("|"));
}

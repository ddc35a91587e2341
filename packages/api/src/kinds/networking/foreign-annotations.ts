/**
 * Handles annotations that are meant for other ingress controllers. If an annotation protects an
 * ingress, Sagong's controller either applies it or refuses all requests to that ingress. The common
 * annotations of ingress-nginx are applied. All others are ignored with a warning.
 */
import type { Secret } from "../../gen/core-v1.ts";
import type { ObjectMeta } from "../../gen/meta-v1.ts";
import type { Ingress } from "../../gen/networking-v1.ts";
import { type IpRange, parseRange } from "../../meta/ip-range.ts";
import { type PasswordHashes, readPasswordHashes } from "./htpasswd.ts";
import { ingressPathsOf } from "./ingress-paths.ts";
import { CLASS_ANNOTATION } from "./ingress-rules.ts";
import {
  type AnnotationFault,
  isExpressionPath,
  NGINX_PREFIX,
  type NginxSettings,
  parseNginxAnnotations,
} from "./nginx-annotations.ts";
import { EXPRESSION_LENGTH_MAX, type PathExpressionCompiler } from "./path-expression.ts";

export interface ForeignSettings {
  /** Reasons why the ingress must refuse all requests. */
  readonly closedBy: readonly AnnotationFault[];
  /** A client must be in each of these lists. */
  readonly allowLists: readonly (readonly IpRange[])[];
  readonly denied: readonly IpRange[];
  /** Whether requests without TLS are redirected. */
  readonly needsHttps: boolean;
  /** Keys of annotations without effect. */
  readonly ignored: readonly string[];
  /** Faults that leave the ingress open. */
  readonly invalid: readonly AnnotationFault[];
  /** Keys of the annotations that restrict clients, whether they can be applied or not. */
  readonly protectedBy: readonly string[];
  readonly nginx: NginxSettings;
  /** The users of basic authentication. Undefined if their secret is unknown or has a fault. */
  readonly users: PasswordHashes | undefined;
}

/** Access to what annotations refer to. Without it, secrets and expressions are not checked. */
export interface AnnotationSources {
  /** Finds a secret in the ingress's namespace. Returns undefined if it is unknown. */
  readonly findSecret?: (name: string) => Secret | "absent" | undefined;
  readonly compile?: PathExpressionCompiler | undefined;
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
/** Annotations that restrict clients or verify backends, or add configuration that may do so. */
const PROTECTS = anyOf(
  "auth|jwt|oidc|mtls|mutual|client-(?:ca|cert|crl)|passthrough|tls\\.options",
  "(?:white|allow|black|deny|block)-?list|source-range|block-path|security-groups|prefix-lists",
  "snippet|config-(?:backend|frontend)|middlewares|plugin|polic(?:y|ies)$|skipper-(?:filter|predicate)",
  "modsecurity|owasp|waf|app-protect|csrf|conditions\\.|actions\\.|allowed_",
  "(?:allow|block|deny)[\\w-]*-(?:cidrs|ips|user-agents|referers)|private-(?:ip|link)",
  "verify(?!-depth)|server-ca|custom_ca|ca-cert|trusted-root|serverstransport|upstream-?validation",
);
/**
 * Annotations that are named like those in `PROTECTS` but are safe to ignore. Ignoring them lets no
 * additional clients in.
 */
const HARMLESS =
  /\/(?:limit-(?:white|allow)list|.*(?:lb|load-balancing|retry|ssl)-policy|.*skip[_-]verify)$/;
const FORCES_HTTPS =
  /\/(?:force-ssl-redirect|redirect-to-https|force-https|http-to-https|router\.tls)$/;
const SWITCHED_OFF = /^(?:false|off|no|none|)$/i;
/** Matches regular expression syntax. Some controllers interpret this syntax in paths. */
export const EXPRESSION_SYNTAX: RegExp = /[()[{*+?|^$\\]/;

export function findForeignSettings(
  ingress: Ingress,
  sources: AnnotationSources = {},
): ForeignSettings {
  const { settings: nginx, faults, used } = parseNginxAnnotations(ingress);
  const keys = Object.keys(ingress.metadata.annotations ?? {});
  const found = Object.entries(ingress.metadata.annotations ?? {})
    .filter(([key]) => key !== CLASS_ANNOTATION && FOREIGN.test(key) && !used.has(key))
    .map(([key, value]) => ({ key, ...effectOf(key.toLowerCase(), value.trim(), ingress) }));
  const keysOf = (...types: readonly Effect["type"][]): string[] =>
    found.filter(({ type }) => types.includes(type)).map(({ key }) => key);
  const restrictions = [
    ...keysOf("allow", "deny"),
    ...keys.filter((key) => used.has(key) && isAuthKey(key) && !key.endsWith("/auth-realm")),
  ];
  // A canary has the users and the paths of its main ingress.
  const { findSecret, compile } = nginx.canary ? {} : sources;
  const users = findUsers(nginx, findSecret);
  const paths = checkPaths(ingress, nginx, { compile, restriction: restrictions[0] });
  // Passwords stay off plain HTTP if the ingress has TLS, as in ingress-nginx.
  const hidesPasswords =
    nginx.basicAuth !== undefined &&
    (ingress.spec?.tls ?? []).length > 0 &&
    !keys.includes(`${NGINX_PREFIX}ssl-redirect`);
  return {
    closedBy: [
      ...found.flatMap((one) => (one.type === "close" ? { key: one.key, why: one.why } : [])),
      ...faults.filter(closesIngress),
      ...(typeof users === "string" ? [{ key: `${NGINX_PREFIX}auth-secret`, why: users }] : []),
      ...(restrictions.length > 0 ? paths : []),
    ],
    allowLists: found.flatMap((one) => (one.type === "allow" ? [one.ranges] : [])),
    denied: found.flatMap((one) => (one.type === "deny" ? one.ranges : [])),
    needsHttps: found.some(({ type }) => type === "https") || hidesPasswords,
    ignored: keysOf("ignore"),
    invalid: [
      ...faults.filter((fault) => !closesIngress(fault)),
      ...(restrictions.length > 0 ? [] : paths),
    ],
    protectedBy: [...restrictions, ...keysOf("close", "https")],
    nginx,
    users: typeof users === "string" ? undefined : users,
  };
}

/** The key of another controller's annotation that may protect a gateway, a route or a service. */
export function findProtectingAnnotation({
  annotations = {},
}: Pick<ObjectMeta, "annotations">): string | undefined {
  return Object.entries(annotations).find(
    ([key, value]) =>
      FOREIGN.test(key) &&
      PROTECTS.test(key.toLowerCase()) &&
      !HARMLESS.test(key) &&
      !SWITCHED_OFF.test(value.trim()),
  )?.[0];
}

/** A rewrite can confine clients to a part of the service, so it must not be skipped. */
function closesIngress({ key }: AnnotationFault): boolean {
  return isAuthKey(key) || key === `${NGINX_PREFIX}rewrite-target`;
}

function isAuthKey(key: string): boolean {
  return key.startsWith(`${NGINX_PREFIX}auth-`);
}

/** Returns the users of basic authentication, or the fault of their secret. */
function findUsers(
  { basicAuth }: NginxSettings,
  findSecret: AnnotationSources["findSecret"],
): PasswordHashes | string | undefined {
  const secret = basicAuth && findSecret?.(basicAuth.secretName);
  if (!basicAuth || !secret) return undefined;
  const users =
    secret === "absent" ? "does not exist" : readPasswordHashes(secret, basicAuth.secretType);
  return typeof users === "string" ? `names secret/${basicAuth.secretName}, which ${users}` : users;
}

/**
 * Finds paths that would not match what their author meant. `restriction`: the key of an annotation
 * that restricts clients.
 */
function checkPaths(
  ingress: Ingress,
  nginx: NginxSettings,
  {
    compile,
    restriction,
  }: Pick<AnnotationSources, "compile"> & { readonly restriction: string | undefined },
): readonly AnnotationFault[] {
  return ingressPathsOf(ingress).flatMap(({ path }) => {
    if (isExpressionPath(nginx, path)) {
      if (!compile || compile(path)) return [];
      const why = `cannot use the path ${path}, expected a regular expression of RE2 (no lookarounds or backreferences) with at most ${EXPRESSION_LENGTH_MAX} characters`;
      return { key: NGINX_PREFIX + (nginx.usesRegex ? "use-regex" : "rewrite-target"), why };
    }
    if (restriction === undefined || !EXPRESSION_SYNTAX.test(path)) return [];
    const why = `cannot protect the path ${path}, which is a regular expression only with ${NGINX_PREFIX}use-regex: "true"`;
    return { key: restriction, why };
  });
}

type Effect =
  | { readonly type: "https" | "ignore" | "nothing" }
  | { readonly type: "allow" | "deny"; readonly ranges: readonly IpRange[] }
  | { readonly type: "close"; readonly why: string };

const UNSUPPORTED: Effect = {
  type: "close",
  why: "can restrict access or verify a backend, and Sagong cannot apply it",
};

function effectOf(key: string, value: string, ingress: Ingress): Effect {
  const isOff = SWITCHED_OFF.test(value);
  if (key.endsWith("/ingress.allow-http")) return { type: isOff ? "https" : "nothing" };
  if (HARMLESS.test(key)) return { type: "ignore" };
  if (ALLOW_LIST.test(key)) return isOff ? { type: "nothing" } : addressListEffect("allow", value);
  if (DENY_LIST.test(key)) return isOff ? { type: "nothing" } : addressListEffect("deny", value);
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

function addressListEffect(type: "allow" | "deny", value: string): Effect {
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

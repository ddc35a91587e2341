/** Parses the annotations of ingress-nginx that Sagong's ingress controller applies. */
import { parseGoBoolean } from "@sagong/base";
import type { Ingress } from "../../gen/networking-v1.ts";
import { CLASS_ANNOTATION } from "./ingress-rules.ts";

export const NGINX_PREFIX = "nginx.ingress.kubernetes.io/";

export interface NginxSettings {
  /** `url` is a template with variables and capture groups. */
  readonly redirect?: { readonly url: string; readonly status: number } | undefined;
  readonly appRoot?: string | undefined;
  readonly redirectsWww: boolean;
  readonly usesRegex: boolean;
  /** A template for the new path, or for the URL of a redirect. */
  readonly rewriteTarget?: string | undefined;
  /** A template for the header X-Forwarded-Prefix of rewritten requests. */
  readonly forwardedPrefix?: string | undefined;
  readonly upstreamHost?: string | undefined;
  /** Replaces the `appProtocol` of the service's port. */
  readonly backendProtocol?: string | undefined;
  readonly cors?: CorsSettings | undefined;
  readonly basicAuth?: BasicAuthSettings | undefined;
  /** Maximum size of a request's body. Default: no limit. */
  readonly bodyBytes?: number | undefined;
  readonly connectMs?: number | undefined;
  readonly sendMs?: number | undefined;
  readonly readMs?: number | undefined;
  readonly canary?: CanarySettings | undefined;
}

export interface CorsSettings {
  /** Origins in lower case. `*` stands for every origin, or for the first label of a host. */
  readonly origins: readonly string[];
  /** The other header fields of responses to these origins. */
  readonly fields: readonly { readonly name: string; readonly value: string }[];
}

export interface BasicAuthSettings {
  /** Name of a secret in the ingress's namespace. */
  readonly secretName: string;
  readonly secretType: "auth-file" | "auth-map";
  readonly realm: string;
}

export interface CanarySettings {
  /** Fraction of the requests that neither header nor cookie decides. */
  readonly share: number;
  /** Name in lower case. */
  readonly header?: string | undefined;
  readonly headerValue?: string | undefined;
  readonly cookie?: string | undefined;
}

export interface AnnotationFault {
  readonly key: string;
  /** The reason, worded to follow the annotation's name in a sentence. */
  readonly why: string;
}

export interface ParsedNginxAnnotations {
  readonly settings: NginxSettings;
  readonly faults: readonly AnnotationFault[];
  /** Keys of the annotations that were applied or have a fault. */
  readonly used: ReadonlySet<string>;
}

export function parseNginxAnnotations({ metadata }: Ingress): ParsedNginxAnnotations {
  const reader = new AnnotationReader(metadata.annotations ?? {});
  const rewriteTarget = reader.read("rewrite-target", REWRITE_TARGET);
  const settings = {
    redirect:
      readRedirect(reader, "temporal", 302, 307) ?? readRedirect(reader, "permanent", 301, 308),
    appRoot: reader.read("app-root", APP_ROOT),
    redirectsWww: reader.read("from-to-www-redirect", BOOLEAN) ?? false,
    usesRegex: reader.read("use-regex", BOOLEAN) ?? false,
    rewriteTarget,
    forwardedPrefix: rewriteTarget && reader.read("x-forwarded-prefix", PATH_TEMPLATE),
    upstreamHost: reader.read("upstream-vhost", AUTHORITY),
    backendProtocol: reader.read("backend-protocol", BACKEND_PROTOCOL),
    cors: readCors(reader),
    basicAuth: readBasicAuth(reader, metadata.namespace ?? ""),
    bodyBytes: reader.read("proxy-body-size", SIZE) || undefined,
    connectMs: reader.read("proxy-connect-timeout", TIMEOUT),
    sendMs: reader.read("proxy-send-timeout", TIMEOUT),
    readMs: reader.read("proxy-read-timeout", TIMEOUT),
    canary: readCanary(reader),
  };
  return { settings, faults: reader.faults, used: reader.used };
}

/** Whether the ingress has an annotation of ingress-nginx, or a class that is named after it. */
export function isWrittenForNginx({ metadata: { annotations = {} }, spec }: Ingress): boolean {
  const className = spec?.ingressClassName ?? annotations[CLASS_ANNOTATION] ?? "";
  return (
    className.includes("nginx") ||
    Object.keys(annotations).some((key) => key.startsWith(NGINX_PREFIX))
  );
}

/** Whether a path is a regular expression. A path that equals the rewrite target is not rewritten. */
export function isExpressionPath(
  { usesRegex, rewriteTarget }: NginxSettings,
  path: string,
): boolean {
  return usesRegex || (rewriteTarget !== undefined && rewriteTarget !== path);
}

/** Matches the rewrite targets that redirect the client. */
export const URL_TEMPLATE: RegExp = /^(?:https?|\$scheme):\/\/[^/]/;
/** Matches a capture group or a variable in a template. The first or second group has its name. */
export const TEMPLATE_VARIABLE: RegExp = /\$(?:([1-9]|[a-z_]\w*)|\{([a-z_]\w*)\})/g;
const URL_VARIABLES = [
  "scheme",
  "host",
  "http_host",
  "request_uri",
  "uri",
  "is_args",
  "args",
] as const;
export type UrlVariable = (typeof URL_VARIABLES)[number];

interface Format<T> {
  readonly expected: string;
  /** Returns undefined for an invalid value. */
  readonly parse: (text: string) => T | undefined;
}

class AnnotationReader {
  readonly faults: AnnotationFault[] = [];
  readonly used = new Set<string>();
  readonly #annotations: Readonly<Record<string, string>>;

  constructor(annotations: Readonly<Record<string, string>>) {
    this.#annotations = annotations;
  }

  /** The trimmed value. An empty text if the annotation is missing. */
  textOf(name: string): string {
    return this.#annotations[NGINX_PREFIX + name]?.trim() ?? "";
  }

  /** Returns undefined if the annotation is missing, empty or invalid. */
  read<T>(name: string, { expected, parse }: Format<T>): T | undefined {
    this.used.add(NGINX_PREFIX + name);
    const text = this.textOf(name);
    if (text === "") return undefined;
    const value = parse(text);
    if (value === undefined) this.fail(name, `has ${JSON.stringify(text)}, expected ${expected}`);
    return value;
  }

  fail(name: string, why: string): void {
    this.faults.push({ key: NGINX_PREFIX + name, why });
  }
}

/** The longest delay of a timer. Longer timeouts are shortened to it. */
const TIMEOUT_MAX_MS = 2 ** 31 - 1;
const PRINTABLE = /^[\x21-\x7e]+$/;

const BOOLEAN: Format<boolean> = { expected: "true or false", parse: parseGoBoolean };
const APP_ROOT = matching(
  /^\/[\x21-\x23\x25-\x7e]+$/,
  "a path below /, without spaces and variables",
);
const FIELD_NAME = matching(
  /^[\w.-]+$/,
  "a name of letters, digits, dots, hyphens and underscores",
);
const TEXT = matching(/^\P{Cc}+$/u, "one line of text");
const AUTHORITY = matching(/^[\w.-]+(?::\d{1,5})?$/, "a host with an optional port");
const BACKEND_PROTOCOL = matching(/^(?:http|grpc)s?$/i, "HTTP, HTTPS, GRPC or GRPCS");
const NAME_LIST = matching(/^[\w*, -]+$/, "names with commas between them");
const ORIGIN = /^(?:[a-z-]+:\/\/(?:\*\.)?[a-z\d.-]+(?::\d+)?|\*|null)$/;
const ORIGINS: Format<readonly string[]> = {
  expected: "* or origins without a path, such as https://example.com, https://*.example.com:8443",
  parse: (text) => {
    const origins = text
      .toLowerCase()
      .split(/[\s,]+/)
      .filter(Boolean);
    return origins.every((origin) => ORIGIN.test(origin)) ? origins : undefined;
  },
};
const CORS_METHODS = "GET, PUT, POST, DELETE, PATCH, OPTIONS";
const CORS_HEADERS =
  "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization";
const CORS_MAX_AGE_SECONDS = 1_728_000;
const SIZE: Format<number> = {
  expected: "a size such as 512k, 8m or 1g, or 0 for no limit",
  parse: (text) => {
    const [, digits, unit = ""] = /^(\d+)([kmg]?)$/.exec(text.toLowerCase()) ?? [];
    return digits === undefined
      ? undefined
      : Number(digits) * 1024 ** ["", "k", "m", "g"].indexOf(unit);
  },
};
const TIMEOUT: Format<number> = {
  expected: "a number of seconds above 0, without a unit",
  parse: (text) =>
    /^0*[1-9]\d*$/.test(text) ? Math.min(Number(text) * 1_000, TIMEOUT_MAX_MS) : undefined,
};
const REDIRECT_URL: Format<string> = {
  expected: `an http or https URL, with no other variables than $1 to $9, $${URL_VARIABLES.join(", $")}`,
  parse: (text) => (URL_TEMPLATE.test(text) && isTemplate(text, URL_VARIABLES) ? text : undefined),
};
const PATH_TEMPLATE: Format<string> = {
  expected: "a path with no other variables than $1 to $9, $uri and $host",
  parse: (text) => (/^[/$]/.test(text) && isTemplate(text, ["uri", "host"]) ? text : undefined),
};
const REWRITE_TARGET: Format<string> = {
  expected: `${PATH_TEMPLATE.expected}, or ${REDIRECT_URL.expected}`,
  parse: (text) => PATH_TEMPLATE.parse(text) ?? REDIRECT_URL.parse(text),
};

function readRedirect(
  reader: AnnotationReader,
  kind: "permanent" | "temporal",
  defaultStatus: number,
  statusMax: number,
): NginxSettings["redirect"] {
  const url = reader.read(`${kind}-redirect`, REDIRECT_URL);
  if (url === undefined) return undefined;
  const status = reader.read(`${kind}-redirect-code`, wholeNumber(300, statusMax));
  return { url, status: status ?? defaultStatus };
}

function readBasicAuth(reader: AnnotationReader, namespace: string): BasicAuthSettings | undefined {
  if (/^(?:false|off|no|none|)$/i.test(reader.textOf("auth-type"))) return undefined;
  const type = reader.read("auth-type", matching(/^basic$/, "basic"));
  const secretName = reader.read("auth-secret", {
    expected: `the name of a secret in the namespace ${namespace}`,
    parse: (text) => {
      const name = text.startsWith(`${namespace}/`) ? text.slice(namespace.length + 1) : text;
      return /^[a-z\d][a-z\d.-]{0,252}$/.test(name) ? name : undefined;
    },
  });
  const secretType = reader.read(
    "auth-secret-type",
    matching(/^auth-(?:file|map)$/, "auth-file or auth-map"),
  );
  const realm = reader.read("auth-realm", TEXT) ?? "";
  if (type === undefined) return undefined;
  if (reader.textOf("auth-secret") === "")
    reader.fail("auth-type", `needs the annotation ${NGINX_PREFIX}auth-secret`);
  if (secretName === undefined) return undefined;
  return { secretName, secretType: secretType === "auth-map" ? secretType : "auth-file", realm };
}

function readCors(reader: AnnotationReader): CorsSettings | undefined {
  if (!reader.read("enable-cors", BOOLEAN)) return undefined;
  const values = {
    "allow-credentials": (reader.read("cors-allow-credentials", BOOLEAN) ?? true) ? "true" : "",
    "allow-methods": reader.read("cors-allow-methods", NAME_LIST) ?? CORS_METHODS,
    "allow-headers": reader.read("cors-allow-headers", NAME_LIST) ?? CORS_HEADERS,
    "expose-headers": reader.read("cors-expose-headers", NAME_LIST),
    "max-age": String(reader.read("cors-max-age", wholeNumber(0)) ?? CORS_MAX_AGE_SECONDS),
  };
  const fields = Object.entries(values).flatMap(([name, value]) =>
    value ? { name: `access-control-${name}`, value } : [],
  );
  const origins = reader.read("cors-allow-origin", ORIGINS);
  if (origins) return { origins, fields };
  // An invalid list allows no origin. ingress-nginx would allow all of them.
  return reader.textOf("cors-allow-origin") === "" ? { origins: ["*"], fields } : undefined;
}

function readCanary(reader: AnnotationReader): CanarySettings | undefined {
  if (!reader.read("canary", BOOLEAN)) return undefined;
  // ingress-nginx also uses 100 instead of a smaller total.
  const total = reader.read("canary-weight-total", wholeNumber(100)) ?? 100;
  const header = reader.read("canary-by-header", FIELD_NAME)?.toLowerCase();
  return {
    share: (reader.read("canary-weight", wholeNumber(0)) ?? 0) / total,
    header,
    headerValue: header && reader.read("canary-by-header-value", TEXT),
    cookie: reader.read("canary-by-cookie", FIELD_NAME),
  };
}

function isTemplate(text: string, variables: readonly string[]): boolean {
  const rest = text.replaceAll(TEMPLATE_VARIABLE, (whole, plain?: string, braced?: string) => {
    const name = plain ?? braced ?? "";
    return /^\d$/.test(name) || variables.includes(name) ? "" : whole;
  });
  return PRINTABLE.test(text) && !rest.includes("$");
}

function matching(pattern: RegExp, expected: string): Format<string> {
  return { expected, parse: (text) => (pattern.test(text) ? text : undefined) };
}

function wholeNumber(min: number, max = Infinity): Format<number> {
  return {
    expected: `a whole number ${max === Infinity ? `of at least ${min}` : `from ${min} to ${max}`}`,
    parse: (text) =>
      /^\d+$/.test(text) && Number(text) >= min && Number(text) <= max ? Number(text) : undefined,
  };
}

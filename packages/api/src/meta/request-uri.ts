/** Parses URLs like Go's `net/url`. A failure is Go's error message. */
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import { ipFamilyOf } from "./ip-address.ts";

/** The parts of a URL. Only the host is unescaped. */
export interface UrlParts {
  readonly scheme: string;
  readonly userinfo: string | undefined;
  /** The host name with the port. */
  readonly host: string;
  /** The text after a scheme without a slash, as in `mailto:a@b`. Such a URL has no host and no path. */
  readonly opaque: string;
  readonly path: string;
  readonly query: string | undefined;
  readonly fragment: string;
}

const FORM = /^(?:([a-zA-Z][a-zA-Z0-9+.-]*):)?([^?]*)(?:\?(.*))?/s;
const AUTHORITY = /^\/\/(?:([^/]*)@)?([^/]*)(.*)/s;
// oxlint-disable-next-line no-control-regex -- such characters are what is looked for
const CONTROL = /[\u0000-\u001f\u007f]/;
/** The printable characters that Go refuses in a host. */
const NOT_IN_HOST = /[ #\\^`{|}]/;
const NOT_IN_USERINFO = /[^\w\-.:~!$&'()*+,;=%@]/;
const BAD_ESCAPE = /%(?![0-9a-f]{2}).{0,2}/is;
/** In a host's name, Go allows escapes only for `%` and for bytes outside ASCII. */
const BAD_HOST_ESCAPE = /%(?!25|[89a-f][0-9a-f]).{0,2}/is;
/** In a zone, Go allows escapes only for `%`, the space and the ASCII characters of a host. */
const BAD_ZONE_ESCAPE =
  /%(?!2[0-24-9a-e]|3[0-9a-e]|4[1-9a-f]|5[0-9abdf]|6[1-9a-f]|7[0-9ae]).{0,2}/is;
const ESCAPED_PATH = /^[\w\-.~!$&'()*+,;=:@/%[\]]*$/;

/** Checks a URL like `url.ParseRequestURI`: it has a scheme, or is an absolute path. A `#` starts no fragment. */
export function requestUriError(text: string): string | undefined {
  const parts = text === "" ? "empty url" : partsOf(text, true);
  return typeof parts === "string" ? failure(text, parts) : undefined;
}

/** Parses a URL that {@link requestUriError} accepts, like `url.Parse`. */
export function parseUrl(text: string): UrlParts | string {
  const [start = "", fragment = ""] = text.split(/#(.*)/s);
  const parts = partsOf(start, false);
  if (typeof parts === "string") return failure(start, parts);
  const problem = escapeProblem(fragment);
  return problem === undefined ? { ...parts, fragment } : failure(text, problem);
}

/** The values of each name. A pair with a semicolon or a bad escape is left out. */
export function parseQuery(query: string): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const pair of query.replaceAll("+", " ").split("&")) {
    if (pair === "" || pair.includes(";") || BAD_ESCAPE.test(pair)) continue;
    const [name = "", value = ""] = pair.split(/=(.*)/s).map(unescapedText);
    found.getOrInsert(name, []).push(value);
  }
  return found;
}

/** A path that is fully escaped stays as it is. Any other path is escaped anew. */
export function escapedPath(path: string): string {
  if (ESCAPED_PATH.test(path)) return path;
  return Array.from(unescapedBytes(path), (byte) => {
    const character = String.fromCharCode(byte);
    if (/[\w\-.~$&+,/:;=@]/.test(character)) return character;
    return `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
  }).join("");
}

function partsOf(text: string, isRequest: boolean): UrlParts | string {
  if (CONTROL.test(text)) return "net/url: invalid control character in URL";
  if (text.startsWith(":")) return "missing protocol scheme";
  const [, name = "", rest = "", query] = FORM.exec(text) ?? [];
  const scheme = name.toLowerCase();
  const parts = {
    scheme,
    userinfo: undefined,
    host: "",
    opaque: "",
    path: "",
    query,
    fragment: "",
  };
  if (!rest.startsWith("/") && text !== "*") {
    return scheme === "" ? "invalid URI for request" : { ...parts, opaque: rest };
  }
  const mayHaveHost = scheme !== "" || !(isRequest || rest.startsWith("///"));
  const [, userinfo, host = "", path = rest] = (mayHaveHost ? AUTHORITY.exec(rest) : null) ?? [];
  const problem = hostProblem(scheme, host) ?? userinfoProblem(userinfo) ?? escapeProblem(path);
  return problem ?? { ...parts, userinfo, host: unescapedText(host), path };
}

function hostProblem(scheme: string, host: string): string | undefined {
  if (host.lastIndexOf("[") > 0) return "invalid IP-literal";
  if (!host.startsWith("[")) {
    // Schemes other than HTTP may list hosts, as in `mongodb://a:1,b:2`.
    const colon = /^https?$/.test(scheme) ? host.indexOf(":") : host.lastIndexOf(":");
    return portProblem(colon < 0 ? "" : host.slice(colon)) ?? nameProblem(host, BAD_HOST_ESCAPE);
  }
  const end = host.lastIndexOf("]");
  if (end < 0) return "missing ']' in host";
  const [address = "", zone = ""] = host.slice(1, end).split(/%25(.+)/s);
  const problem = portProblem(host.slice(end + 1)) ?? nameProblem(zone, BAD_ZONE_ESCAPE);
  return problem ?? (ipFamilyOf(address) === "IPv6" ? undefined : "invalid IP-literal");
}

function portProblem(port: string): string | undefined {
  return /^(?::\d*)?$/.test(port) ? undefined : `invalid port ${JSON.stringify(port)} after host`;
}

function nameProblem(name: string, badEscape: RegExp): string | undefined {
  const [character] = NOT_IN_HOST.exec(name) ?? [];
  if (character === undefined) return escapeProblem(name, badEscape);
  return `invalid character ${JSON.stringify(character)} in host name`;
}

function userinfoProblem(userinfo = ""): string | undefined {
  return NOT_IN_USERINFO.test(userinfo) ? "net/url: invalid userinfo" : escapeProblem(userinfo);
}

function escapeProblem(text: string, badEscape: RegExp = BAD_ESCAPE): string | undefined {
  const [escape] = badEscape.exec(text) ?? [];
  return escape === undefined ? undefined : `invalid URL escape ${JSON.stringify(escape)}`;
}

function failure(text: string, problem: string): string {
  return `parse ${JSON.stringify(text)}: ${problem}`;
}

function unescapedBytes(text: string): Uint8Array {
  // The split puts the digits of each escape at an odd index.
  const pieces = text.split(/%([0-9a-f]{2})/i);
  return Uint8Array.from(
    pieces.flatMap((piece, index) =>
      index % 2 === 1 ? parseInt(piece, 16) : [...encodeUtf8(piece)],
    ),
  );
}

function unescapedText(text: string): string {
  return text.includes("%") ? decodeUtf8(unescapedBytes(text)) : text;
}

/** Parses URLs like Go's `url.ParseRequestURI`: with a scheme, or as an absolute path. */
import { ipFamilyOf } from "./ip-address.js";

export interface RequestUri {
  readonly scheme: string;
  /** The host name with the port. */
  readonly host: string;
  readonly path: string;
  readonly query: string;
}

/** The expression in RFC 3986, appendix B, without the fragment. */
const FORM = /^(?:([a-zA-Z][a-zA-Z0-9+.-]*):)?(?:\/\/(?:[^/?]*@)?([^/?]*))?([^?]*)(?:\?(.*))?/s;
/** Without a slash after the scheme, as in `mailto:a@b`, Go reads neither a host nor a path. */
const OPAQUE = /^[a-zA-Z][a-zA-Z0-9+.-]*:(?!\/)/;
// oxlint-disable-next-line no-control-regex -- such characters are what is looked for
const CONTROL = /[\u0000-\u001f\u007f]/;
/** A name, or an IPv6 address in brackets that may have a zone. A port may follow. */
const HOST = /^(?:\[([^[\]%]+)(?:%25[^[\]]+)?\]|[^[\]:]*)(?::\d*)?$/;
/** The printable characters that Go refuses in a host. */
const NOT_IN_HOST = /[ #\\^`{|}]/;
const BAD_ESCAPE = /%(?![0-9a-f]{2}).{0,2}/i;
/** In a host, Go allows escapes only for `%` and for bytes outside ASCII. */
const BAD_HOST_ESCAPE = /%(?!25|[89a-f][0-9a-f]).{0,2}/i;
/** The part of the authority before its last `@`. */
const USERINFO = /^[^/?]*:\/\/([^/?]*)@/;
const NOT_IN_USERINFO = /[^\w\-.:~!$&'()*+,;=%@]/;

export function splitUri(text: string): RequestUri {
  const [, scheme = "", host = "", path = "", query = ""] =
    FORM.exec(text.replace(/#.*/s, "")) ?? [];
  return { scheme: scheme.toLowerCase(), host, path: OPAQUE.test(text) ? "" : path, query };
}

/** Go's error message for an invalid URL. Undefined if it is valid. */
export function requestUriError(text: string): string | undefined {
  const parse = `parse ${JSON.stringify(text)}: `;
  if (text === "") return `${parse}empty url`;
  if (CONTROL.test(text)) return `${parse}net/url: invalid control character in URL`;
  if (text === "*" || OPAQUE.test(text)) return undefined;
  // A request has no fragment, so `#` is a part of its host or path.
  const [, scheme = "", host = "", path = ""] = FORM.exec(text) ?? [];
  const userinfo = USERINFO.exec(text)?.[1] ?? "";
  const escape = BAD_HOST_ESCAPE.exec(host) ?? BAD_ESCAPE.exec(userinfo) ?? BAD_ESCAPE.exec(path);
  if (escape) return `${parse}invalid URL escape ${JSON.stringify(escape[0])}`;
  const [character] = NOT_IN_HOST.exec(host) ?? [];
  if (character) return `${parse}invalid character ${JSON.stringify(character)} in host name`;
  const [whole, address] = HOST.exec(host) ?? [];
  if (whole === undefined) return `${parse}invalid character in host name`;
  if (address !== undefined && ipFamilyOf(address) !== "IPv6") return `${parse}invalid IP-literal`;
  if (NOT_IN_USERINFO.test(userinfo)) return `${parse}net/url: invalid userinfo`;
  if (scheme !== "" || text.startsWith("/")) return undefined;
  return `${parse}invalid URI for request`;
}

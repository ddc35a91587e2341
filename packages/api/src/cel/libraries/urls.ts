/** `url("https://example.com/a?b=c")`, with its methods (k8s.io/apiserver/pkg/cel/library/urls.go). */
import { splitUri, requestUriError } from "../../meta/request-uri.js";
import {
  declareFunction,
  declareMethod,
  ONE,
  type Overload,
  READS_FIRST,
} from "../language/functions.js";
import { type CelType, opaqueType } from "../language/types.js";
import { CelError, OpaqueValue, PlainMap, type Value } from "../language/values.js";

const TYPE = opaqueType("kubernetes.URL");

class Url extends OpaqueValue {
  readonly type: CelType = TYPE;
  readonly text: string;
  readonly scheme: string;
  readonly host: string;
  readonly path: string;
  readonly query: string;

  constructor(text: string) {
    super();
    const { scheme, host, path, query } = splitUri(text);
    this.text = text;
    this.scheme = scheme;
    this.host = host;
    this.path = path;
    this.query = query;
  }

  equals(other: OpaqueValue): boolean {
    return other instanceof Url && other.text === this.text;
  }
}

function urlOf(text: string): Value {
  const error = requestUriError(text);
  if (error === undefined) return new Url(text);
  return new CelError(`URL parse error during conversion from string: ${error}`);
}

const PORT = /:(\d*)$/;

export const URLS: readonly Overload[] = [
  declareFunction("url(string): kubernetes.URL", urlOf, READS_FIRST),
  declareFunction("isURL(string): bool", (text: string) => requestUriError(text) === undefined, {
    ...READS_FIRST,
    estimate: ONE,
  }),
  declareMethod("kubernetes.URL.getScheme(): string", ({ scheme }: Url) => scheme),
  declareMethod("kubernetes.URL.getHost(): string", ({ host }: Url) => host),
  declareMethod("kubernetes.URL.getHostname(): string", ({ host }: Url) =>
    host.replace(PORT, "").replace(/^\[(.*)\]$/, "$1"),
  ),
  declareMethod("kubernetes.URL.getPort(): string", ({ host }: Url) => PORT.exec(host)?.[1] ?? ""),
  declareMethod("kubernetes.URL.getEscapedPath(): string", ({ path }: Url) =>
    path.replaceAll(/[^\w\-.~!$&'()*+,;=:@/%[\]]/gu, encodeURIComponent),
  ),
  declareMethod("kubernetes.URL.getQuery(): map<string, list<string>>", ({ query }: Url) => {
    const found = new Map<string, string[]>();
    for (const part of query.split("&")) {
      const [name = "", value = ""] = part.split(/=(.*)/s).map(decodeQueryPart);
      if (part !== "") found.set(name, [...(found.get(name) ?? []), value]);
    }
    return PlainMap.of(found);
  }),
];

function decodeQueryPart(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll("+", " "));
  } catch {
    return text; // An invalid escape sequence stays as it is.
  }
}

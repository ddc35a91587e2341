/** `url("https://example.com/a?b=c")`, with its methods (k8s.io/apiserver/pkg/cel/library/urls.go). */
import { equalTrees } from "../../codec/json-tree.ts";
import {
  escapedPath,
  parseQuery,
  parseUrl,
  requestUriError,
  type UrlParts,
} from "../../meta/request-uri.ts";
import {
  declareFunction,
  declareMethod,
  NO_EXTENT,
  ONE,
  type Overload,
  READS_FIRST,
} from "../language/functions.ts";
import { type CelType, opaqueType } from "../language/types.ts";
import { CelError, OpaqueValue, PlainMap, type Value } from "../language/values.ts";

const TYPE = opaqueType("kubernetes.URL");

class Url extends OpaqueValue {
  readonly type: CelType = TYPE;
  readonly parts: UrlParts;

  constructor(parts: UrlParts) {
    super();
    this.parts = { ...parts, path: escapedPath(parts.path) };
  }

  equals(other: OpaqueValue): boolean {
    return other instanceof Url && equalTrees(other.parts, this.parts);
  }
}

function urlOf(text: string): Value {
  const parts = requestUriError(text) ?? parseUrl(text);
  if (typeof parts !== "string") return new Url(parts);
  return new CelError(`URL parse error during conversion from string: ${parts}`);
}

const PORT = /:(\d*)$/;

export const URLS: readonly Overload[] = [
  declareFunction("url(string): kubernetes.URL", urlOf, READS_FIRST),
  declareFunction("isURL(string): bool", (text: string) => requestUriError(text) === undefined, {
    ...READS_FIRST,
    estimate: ONE,
  }),
  declarePart("getScheme(): string", ({ scheme }) => scheme),
  declarePart("getHost(): string", ({ host }) => host),
  declarePart("getHostname(): string", ({ host }) =>
    host.replace(PORT, "").replace(/^\[(.*)\]$/, "$1"),
  ),
  declarePart("getPort(): string", ({ host }) => PORT.exec(host)?.[1] ?? ""),
  declarePart("getEscapedPath(): string", ({ path }) => path),
  declarePart("getQuery(): map<string, list<string>>", ({ query = "" }) =>
    PlainMap.of(parseQuery(query)),
  ),
];

/** A part is no larger than its URL. */
function declarePart(signature: string, read: (parts: UrlParts) => Value): Overload {
  return declareMethod(`kubernetes.URL.${signature}`, ({ parts }: Url) => read(parts), {
    size: (url = NO_EXTENT) => url.size,
  });
}

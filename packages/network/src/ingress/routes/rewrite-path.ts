/** Expands the targets of rewrites and redirects, as nginx's `rewrite` and `return` do. */
import { TEMPLATE_VARIABLE, URL_TEMPLATE, type UrlVariable } from "@sagong/api/kinds";
import type { RoutedRequest } from "./match-request.ts";
import { decodePath, toLenientPath } from "./request-path.ts";
import type { PathMatch } from "./route.ts";

export interface TemplateRequest extends Pick<RoutedRequest, "entry" | "host" | "path"> {
  readonly authority: string;
  /** Query with its question mark, or an empty string. */
  readonly search: string;
}

export type Rewritten =
  | { readonly type: "path" | "url"; readonly value: string }
  | { readonly type: "refuse"; readonly status: number; readonly text: string };

/** Characters that are escaped in a path, and in a query. */
const IN_PATH = /[^\x21-\x7e]|["#%<>?\\^`{|}]/g;
const IN_QUERY = /[^\x21-\x7e]|["#%&+;<>?\\^`{|}]/g;
const DOT_SEGMENT = /[/\\]\.\.?(?:[/\\;]|$)/;

/** Applies a rewrite target. The result includes the query. */
export function rewriteRequest(
  request: TemplateRequest,
  target: string,
  match: PathMatch,
): Rewritten {
  const groups = captureGroups(request, match);
  if (!groups) return { type: "refuse", status: 404, text: "the path does not match its ingress" };
  // A question mark at the end drops the query of the request.
  const keepsQuery = !target.endsWith("?");
  const template = keepsQuery ? target : target.slice(0, -1);
  const isUrl = URL_TEMPLATE.test(target);
  // `$uri` is decoded like a group. Otherwise `/..%2Fsecret` could leave the target's folder.
  const path = isUrl ? request.path : decodePath(request.path).replaceAll(IN_PATH, escapeByte);
  const expanded = expand(template, { ...request, path }, groups);
  const query = keepsQuery ? request.search.slice(1) : "";
  const value =
    query === "" ? expanded : `${expanded}${expanded.includes("?") ? "&" : "?"}${query}`;
  if (isUrl) return { type: "url", value };
  const absolute = value.startsWith("/") ? value : `/${value}`;
  // With `/files(.*)` and `/public/$1`, the path `/files../secret` would leave the folder.
  if (DOT_SEGMENT.test(absolute.replace(/\?.*/, "").replaceAll("%5C", "\\")))
    return { type: "refuse", status: 400, text: "the rewritten path has a dot segment" };
  return { type: "path", value: absolute };
}

/** Expands the URL of a redirect, or a forwarded prefix. The query of the request is not added. */
export function expandUrl(request: TemplateRequest, template: string, match: PathMatch): string {
  return expand(template, request, captureGroups(request, match) ?? []);
}

/** A protected route also gets spellings of its path that only lenient servers understand. */
function captureGroups(
  { path }: TemplateRequest,
  { expression }: PathMatch,
): readonly string[] | undefined {
  return expression?.(decodePath(path)) ?? expression?.(decodePath(toLenientPath(path)));
}

function expand(template: string, request: TemplateRequest, groups: readonly string[]): string {
  const { entry, host, authority, path, search } = request;
  const variables: Readonly<Record<string, string>> = {
    scheme: entry,
    host,
    http_host: authority,
    request_uri: path + search,
    uri: path,
    is_args: search.length > 1 ? "?" : "",
    args: search.slice(1),
  } satisfies Record<UrlVariable, string>;
  const mark = template.indexOf("?");
  const replace = (_: string, plain: string | undefined, braced: string, at: number): string => {
    const name = plain ?? braced;
    const unsafe = mark !== -1 && at > mark ? IN_QUERY : IN_PATH;
    return variables[name] ?? (groups[Number(name)] ?? "").replaceAll(unsafe, escapeByte);
  };
  return template.replaceAll(TEMPLATE_VARIABLE, replace);
}

function escapeByte(byte: string): string {
  return `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`;
}

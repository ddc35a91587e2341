import type { PathMatch } from "./route.ts";

/**
 * Whether the route's path matches a normalized path (`request-path.ts`). A prefix consists of whole
 * segments: `/app` matches `/app/page`, but not `/apple`.
 */
export function matchesPath(
  { type, value, pattern, isTextPrefix }: PathMatch,
  path: string,
): boolean {
  if (pattern) return pattern(path);
  if (type === "Exact") return path === value;
  if (isTextPrefix && path.startsWith(value)) return true;
  const prefix = withoutTrailingSlash(value);
  return path.startsWith(prefix) && (path.length === prefix.length || path[prefix.length] === "/");
}

/** Removes the final slash, which has no meaning in a prefix. */
export function withoutTrailingSlash(prefix: string): string {
  return prefix.endsWith("/") ? prefix.slice(0, -1) : prefix;
}

import { STORE, tableLink } from "../route.ts";
import type { Breadcrumb } from "../ui/page-header.tsx";

/** Links to the folders above a key or a folder. */
export function keyPath(name: string): readonly Breadcrumb[] {
  const parts = name.match(/^\/[^/]*\/|[^/]*\//g) ?? [];
  const folders = parts.map((title, index) => ({
    title,
    href: tableLink(STORE, { from: parts.slice(0, index + 1).join("") }),
  }));
  return [{ title: "All keys", href: tableLink(STORE) }, ...folders];
}

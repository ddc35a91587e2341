import { expect, it } from "vitest";
import { redirectTarget } from "./change-path.ts";
import type { Entry, RedirectAction } from "./route.ts";

const doors = [
  { http: 10_080, https: 10_443 },
  { http: 30_080, https: 30_443 },
];

it.each<[string, Entry, Partial<RedirectAction>, string]>([
  ["web.test", "http", { scheme: "https" }, "https://web.test/x?y"],
  ["web.test:10080", "http", { scheme: "https" }, "https://web.test:10443/x?y"],
  ["web.test:30080", "http", { scheme: "https" }, "https://web.test:30443/x?y"],
  ["web.test:10443", "https", { scheme: "http" }, "http://web.test:10080/x?y"],
  ["web.test:10080", "http", { scheme: "https", port: 443 }, "https://web.test/x?y"],
  ["web.test:8", "http", { scheme: "https" }, "https://web.test/x?y"],
  ["web.test:8", "http", {}, "http://web.test:8/x?y"],
  ["web.test:443", "http", {}, "http://web.test:443/x?y"],
])(
  "redirects a request for %s over %s with the action %o to %s",
  (authority, entry, action, expected) => {
    const request = {
      entry,
      authority,
      host: "web.test",
      method: "GET",
      path: "/x",
      search: "?y",
      query: () => undefined,
      header: () => undefined,
    };
    const redirect = { type: "redirect", status: 302, ...action } as const;
    expect(redirectTarget(request, redirect, { prefix: "/", doors })).toBe(expected);
  },
);

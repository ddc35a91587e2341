/**
 * URLs of past states. `/sagong/at/10m/api/v1/pods` is `/api/v1/pods` ten minutes ago. Thus every
 * client can read the past with a changed server URL: `kubectl --server
 * https://127.0.0.1:6443/sagong/at/10m get pods`. Other API servers refuse these paths, so a client
 * never gets the present by mistake. `/sagong/history/…` lists the changes of an object, or the
 * deleted objects of a resource. Pure.
 */
import { notServedError } from "@sagong/api";
import { isUnlistedOwnPath, OWN_PATHS } from "./own-paths.ts";
import { decodeSegment, type RequestUrl } from "./request-info.ts";

export type HistoryRequest =
  | { readonly kind: "at"; readonly when: string }
  /** All changes of an object, or all deletions of a resource. */
  | { readonly kind: "changes" }
  /** The resource usage of the last hour. */
  | { readonly kind: "usage" };

export interface HistoryUrl {
  /** The requested moment in the past. Undefined if the request is for the present. */
  readonly past: HistoryRequest | undefined;
  /** The URL without the prefix for the past. */
  readonly url: RequestUrl;
}

const AT = new RegExp(`^${OWN_PATHS.at}/([^/]+)(/.*)?$`);
const CHANGES = OWN_PATHS.history;

/** Throws `ApiError` BadRequest, or NotFound for a path that is not in `OWN_PATHS`. */
export function parseHistoryUrl(url: RequestUrl): HistoryUrl {
  if (isUnlistedOwnPath(url.path)) throw notServedError();
  if (!url.path.startsWith("/sagong/")) return { past: undefined, url };
  const [, when, path = ""] = AT.exec(url.path) ?? [];
  if (when !== undefined)
    return { past: { kind: "at", when: decodeSegment(when) }, url: { ...url, path } };
  if (url.path.startsWith(`${OWN_PATHS.usage}/`))
    return {
      past: { kind: "usage" },
      url: { ...url, path: url.path.slice(OWN_PATHS.usage.length) },
    };
  if (!url.path.startsWith(`${CHANGES}/`)) return { past: undefined, url };
  return { past: { kind: "changes" }, url: { ...url, path: url.path.slice(CHANGES.length) } };
}

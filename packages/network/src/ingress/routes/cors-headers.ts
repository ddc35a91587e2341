import type { CorsSettings } from "@sagong/api/kinds";
import type { HeaderChange } from "./route.js";

/** Caches must not give the response for one origin to another. */
const VARY = [{ name: "vary", value: "Origin" }];

/** The CORS headers of a response. No field is set if the request's origin is not allowed. */
export function corsHeaders({ origins, fields }: CorsSettings, origin = ""): HeaderChange {
  const allow = (value: string) => [{ name: "access-control-allow-origin", value }, ...fields];
  if (origins.includes("*")) return { set: allow("*"), add: [], remove: [] };
  const exact = origin.toLowerCase();
  const wildcard = exact.replace(/:\/\/[a-z\d-]+\./, "://*.");
  const isAllowed = origins.includes(exact) || origins.includes(wildcard);
  return { set: isAllowed ? allow(origin) : [], add: VARY, remove: [] };
}

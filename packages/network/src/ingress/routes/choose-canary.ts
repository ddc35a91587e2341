import type { CanarySettings } from "@sagong/api/kinds";
import { type Random, randomFraction } from "@sagong/base";
import type { RoutedRequest } from "./match-request.ts";

/** Whether a request goes to the canary. The header decides first, then the cookie, then the weight. */
export function choosesCanary(
  { header, headerValue, cookie, share }: CanarySettings,
  request: Pick<RoutedRequest, "header">,
  random: Random,
): boolean {
  const given = header === undefined ? undefined : request.header(header);
  if (headerValue !== undefined && given === headerValue) return true;
  return (
    (headerValue === undefined ? parseChoice(given) : undefined) ??
    (cookie === undefined
      ? undefined
      : parseChoice(findCookie(request.header("cookie"), cookie))) ??
    randomFraction(random) < share
  );
}

function parseChoice(value: string | undefined): boolean | undefined {
  return value === "always" || value === "never" ? value === "always" : undefined;
}

function findCookie(cookies: string | undefined, name: string): string | undefined {
  const start = `${name.toLowerCase()}=`;
  const found = cookies?.split(/[;,]\s*/).find((one) => one.toLowerCase().startsWith(start));
  return found?.slice(start.length);
}

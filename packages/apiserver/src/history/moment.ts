/** Parses a past moment: `10m` ago, a time, or a store revision. Pure. */
import { badRequest } from "@sagong/api";
import { parsePeriodMs } from "@sagong/base";

export type RequestedMoment = { readonly revision: number } | { readonly ms: number };

/** Parses a moment in the past. Throws `ApiError` BadRequest. */
export function parseMoment(text: string, nowMs: number): RequestedMoment {
  if (/^\d+$/.test(text)) {
    const revision = Number(text);
    if (revision > 0 && Number.isSafeInteger(revision)) return { revision };
    throw invalidMomentError(text);
  }
  const agoMs = parsePeriodMs(text);
  const ms = agoMs === undefined ? parseTimeMs(text) : nowMs - agoMs;
  if (ms === undefined) throw invalidMomentError(text);
  if (ms > nowMs) {
    throw badRequest(
      `"${text}" is in the future: it is ${formatTimeToSeconds(nowMs)} here, and only the past can be read`,
    );
  }
  return { ms };
}

/** Parses RFC 3339, also without a time. The default time zone is UTC. */
function parseTimeMs(text: string): number | undefined {
  const match =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d:\d\d)?)?$/.exec(text);
  if (!match) return undefined;
  const [, day = "", time = "00:00", zone = "Z"] = match;
  const ms = Date.parse(`${day}T${time}${zone}`);
  // `Date` accepts the 30th of February, which is refused here.
  const isDay = new Date(`${day}T00:00Z`).toJSON()?.startsWith(day) ?? false;
  return Number.isNaN(ms) || !isDay ? undefined : ms;
}

function invalidMomentError(text: string): Error {
  return badRequest(
    `"${text}" is no moment of the past: expected how long ago (10m, 2h30m, 1d), a time (2026-01-31T14:00:00Z) or a revision (4711)`,
  );
}

export function formatTimeToSeconds(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`;
}

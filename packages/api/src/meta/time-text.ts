/** The cached last result. Each write formats the current second several times. */
let known = { second: Number.NaN, text: "" };

/** A time in the format of metav1.Time: RFC 3339 with whole seconds. */
export function timeText(ms: number): string {
  const second = Math.floor(ms / 1_000);
  if (second !== known.second)
    known = { second, text: `${new Date(ms).toISOString().slice(0, 19)}Z` };
  return known.text;
}

/**
 * The cached last result. On a busy server, the audit log formats the same millisecond dozens of
 * times.
 */
let knownMicro = { ms: Number.NaN, text: "" };

/**
 * A time in the format of metav1.MicroTime: RFC 3339 with microseconds. The clock has milliseconds,
 * so the last three digits are 0.
 */
export function microTimeText(ms: number): string {
  if (ms !== knownMicro.ms) {
    const fraction = String(Math.floor(ms) - Math.floor(ms / 1_000) * 1_000).padStart(3, "0");
    knownMicro = { ms, text: `${timeText(ms).slice(0, -1)}.${fraction}000Z` };
  }
  return knownMicro.text;
}

const RFC_3339 = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?(?:Z|([+-])(\d\d):(\d\d))$/;

/** The last text that was already canonical. Objects that are written together mostly have the same times. */
let knownCanonical = "";

/** An RFC 3339 time as kube-apiserver returns it: in UTC, with the precision of its type. */
export function canonicalTime(text: string, type: string): string | undefined {
  if (text === knownCanonical && type !== "MicroTime") return text;
  const time = toCanonical(text, type);
  if (time === text && type !== "MicroTime") knownCanonical = text;
  return time;
}

function toCanonical(text: string, type: string): string | undefined {
  const match = RFC_3339.exec(text);
  if (!match) return undefined;
  const [, local = "", fraction = "", sign, hours = "0", minutes = "0"] = match;
  const localMs = Date.parse(`${local}Z`);
  // `Date` accepts February 30, so the result is compared with the text.
  if (Number.isNaN(localMs)) return undefined;
  const asUtc = timeText(localMs);
  if (asUtc !== `${local}Z`) return undefined;
  const offsetMs = (Number(hours) * 60 + Number(minutes)) * 60_000;
  const utcMs = sign === "-" ? localMs + offsetMs : localMs - offsetMs;
  const whole = utcMs === localMs ? asUtc : timeText(utcMs);
  if (type !== "MicroTime") return whole;
  return whole.replace("Z", `.${fraction.slice(0, 6).padEnd(6, "0")}Z`);
}

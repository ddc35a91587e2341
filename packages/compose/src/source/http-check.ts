/** Converts a shell command that checks a URL on its own machine to an HTTP probe, which needs no shell. */
import type { Probe } from "@sagong/api/gen/core-v1";

const URL_FORM =
  /^(https?):\/\/(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])(?::(\d+))?(\/[^\s?#]*(?:\?[^\s#]*)?)?$/;
/** Flags of curl and wget that do not change the result. */
const PLAIN_FLAG =
  /^(?:-[fsSqLk]+|--(?:fail|silent|show-error|location|insecure|spider|quiet|no-verbose|no-check-certificate|tries=\d+|timeout=\d+)|-nv)$/;
const FLAG_WITH_VALUE = /^(?:-[oOtTm]|--output|--max-time|--tries|--timeout|--output-document)$/;

/** Undefined if the command does anything else. */
export function httpCheckOf(words: readonly string[]): Probe["httpGet"] {
  const [program = "", ...rest] = words;
  if (!/^(?:\/usr\/bin\/)?(?:curl|wget)$/.test(program)) return undefined;
  let found: RegExpExecArray | null = null;
  for (let at = 0; at < rest.length; at++) {
    const word = rest[at] ?? "";
    if (FLAG_WITH_VALUE.test(word)) at++;
    else if (!PLAIN_FLAG.test(word)) {
      if (found) return undefined;
      found = URL_FORM.exec(word);
      if (!found) return undefined;
    }
  }
  if (!found) return undefined;
  const [, scheme, port = scheme === "https" ? "443" : "80", path = "/"] = found;
  return { path, port: Number(port), ...(scheme === "https" ? { scheme: "HTTPS" } : {}) };
}

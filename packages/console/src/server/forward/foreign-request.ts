/**
 * Recognizes DNS rebinding: another website points its name at this machine, and makes the user's
 * browser send requests to it. Pure.
 *
 * A browser uses a connection for one host only, so checking the first request is enough. Protocols
 * other than HTTP are let through: a browser cannot speak them, and the certificate protects HTTPS.
 */
import { refusalOf } from "../refuse-request.ts";

export type Verdict =
  /** More bytes are needed. */
  | { readonly kind: "undecided" }
  | { readonly kind: "accepted" }
  | { readonly kind: "refused"; readonly reason: string };

/** Maximum size of the first line and the headers up to `Host`, which browsers send first. */
const MAX_HEAD_LENGTH = 64 * 1024;
const REQUEST_LINE = /^[A-Z]+ \S+ HTTP\/\d\.\d\r?$/;

/** `head`: the first bytes of a connection, as Latin-1. */
export function classifyConnection(head: string): Verdict {
  if (!/^[A-Z]+(?: |$)/.test(head)) return { kind: "accepted" };
  const lines = head.split("\n");
  const [first = "", ...headers] = lines.slice(0, -1); // The last line is incomplete.
  if (lines.length > 1 && !REQUEST_LINE.test(first)) return { kind: "accepted" };
  const host = headers.find((line) => /^host:/i.test(line));
  if (host !== undefined) {
    const reason = refusalOf({ host: host.slice("host:".length).trim() });
    return reason === undefined ? { kind: "accepted" } : { kind: "refused", reason };
  }
  // Browsers always name the host.
  if (headers.some((line) => line.trim() === "")) return { kind: "accepted" };
  if (head.length < MAX_HEAD_LENGTH) return { kind: "undecided" };
  return { kind: "refused", reason: `expected a Host in the first ${MAX_HEAD_LENGTH} bytes` };
}

/**
 * Gives Pebble the orders and renewals of Boulder, the server of Let's Encrypt. Pebble still checks
 * signatures and challenges, and issues the certificates.
 *
 * - Reads go to replicas, so the first read of each new object gets 404 (`lagFactor` in sa/saro.go).
 * - `renewalInfo` suggests a time for renewal (`determineARIWindow` in wfe2/wfe.go).
 * - Only one order can replace a certificate (`validateReplacementOrder` in wfe2/wfe.go).
 */
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import type { AcmeAnswer } from "./boulder-challenges.ts";

export interface BoulderCertificate {
  readonly id: string;
  readonly x509: X509Certificate;
  /** Number of requests for its renewal information. */
  checks: number;
  isRevoked: boolean;
  isReplaced: boolean;
}

const RENEWAL_INFO = "/acme/renewal-info";
const HOUR_MS = 3_600_000;

export class BoulderOrders {
  /** By serial number. */
  readonly certificates: Map<string, BoulderCertificate> = new Map();
  readonly #replicated = new Set<string>();

  /** Returns undefined if the request may go to Pebble. */
  answer(path: string, replaces: string | undefined): AcmeAnswer | undefined {
    if (/^\/(?:my-order|authZ|certZ)\//.test(path) && !this.#replicated.has(path)) {
      this.#replicated.add(path);
      return problem(404, "malformed", "not replicated yet");
    }
    const id = path.startsWith(RENEWAL_INFO) ? path.slice(RENEWAL_INFO.length + 1) : replaces;
    if (id === undefined) return undefined;
    const certificate = this.#find(id);
    if (!certificate) return problem(404, "malformed", "no such certificate");
    if (replaces !== undefined)
      return certificate.isReplaced ? problem(409, "alreadyReplaced", "has an order") : undefined;
    certificate.checks++;
    const [start, end] = windowOf(certificate).map((ms) => new Date(ms));
    const text = JSON.stringify({ suggestedWindow: { start, end } });
    return { status: 200, text, headers: { "retry-after": "21600" } };
  }

  /** Turns Pebble's answer into Boulder's. */
  rewrite(path: string, replaces: string | undefined, answer: AcmeAnswer): AcmeAnswer {
    const { status, text } = answer;
    if (status >= 300) return answer;
    if (replaces !== undefined) this.#find(replaces)!.isReplaced = true;
    if (path.startsWith("/certZ/")) {
      const x509 = new X509Certificate(text);
      const state = { checks: 0, isRevoked: false, isReplaced: false };
      this.certificates.set(x509.serialNumber, { id: idByOpenssl(text), x509, ...state });
    }
    if (path !== "/dir") return answer;
    const directory = JSON.parse(text) as { newOrder: string };
    const renewalInfo = new URL(RENEWAL_INFO, directory.newOrder);
    return { status, text: JSON.stringify({ ...directory, renewalInfo }) };
  }

  #find(id: string): BoulderCertificate | undefined {
    return [...this.certificates.values()].find((one) => one.id === id);
  }
}

function windowOf({ x509, isRevoked }: BoulderCertificate): readonly number[] {
  if (isRevoked) return [Date.now() - HOUR_MS, Date.now() - HOUR_MS / 2];
  const endMs = Date.parse(x509.validTo);
  const lifetimeMs = endMs - Date.parse(x509.validFrom);
  return [-0.01, 0.01].map((margin) => endMs - lifetimeMs / 3 + margin * lifetimeMs);
}

function idByOpenssl(input: string): string {
  const args = ["x509", "-noout", "-ext", "authorityKeyIdentifier", "-serial"];
  const text = execFileSync("openssl", args, { input, encoding: "utf8" }).replaceAll(":", "");
  const [keyId = "", serial = ""] = text.match(/[\dA-F]+$/gm) ?? [];
  return [keyId, serial.replace(/^[89A-F]/, "00$&")]
    .map((hex) => Buffer.from(hex, "hex").toString("base64url"))
    .join(".");
}

function problem(status: number, type: string, detail: string): AcmeAnswer {
  return { status, text: JSON.stringify({ type: `urn:ietf:params:acme:error:${type}`, detail }) };
}

/**
 * Asks the authority when to renew each certificate (ARI, RFC 9773), and writes an earlier time to
 * its secret. A failed check changes nothing. After a restart, all certificates are checked again.
 */
import { X509Certificate } from "node:crypto";
import { SECRETS } from "@sagong/api";
import type { Secret } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import type { ControllerContext } from "@sagong/client/controller";
import { renewalIdOf } from "@sagong/rpc/x509";
import { ACME_REASONS, issuedAnnotations, type IssuedCertificate } from "../annotations/index.ts";
import { type AcmeClient, AcmeError, retryAfterMs } from "./acme-client.ts";
import type { CertificateEvents } from "./certificate-events.ts";
import { chooseInRenewalWindow } from "./renewal-window.ts";
import type { WantedCertificate } from "./wanted-certificates.ts";

export interface RenewalCheck {
  readonly wanted: WantedCertificate;
  readonly secret: Secret;
  readonly issued: IssuedCertificate;
  readonly openSession: () => Promise<AcmeClient>;
}

const HOUR_MS = 3_600_000;
/** Time between checks. The authority chooses it by Retry-After, within the limits. */
const INTERVAL_MS = { min: 60_000, max: 24 * HOUR_MS, default: 6 * HOUR_MS, failed: HOUR_MS };
const URL_LENGTH_MAX = 300;

export class RenewalChecks {
  readonly #context: ControllerContext;
  readonly #events: CertificateEvents;
  /** Time of the next check, by the value of `tls.crt`. */
  readonly #checksAtMs = new Map<string, number>();
  /** Without an answer all checks pause, because each timeout would delay the orders. */
  #pausedUntilMs = 0;

  constructor(context: ControllerContext, events: CertificateEvents) {
    this.#context = context;
    this.#events = events;
  }

  /** Returns the time of the next check. */
  async checkIfDue(check: RenewalCheck): Promise<number> {
    const { clock, logger } = this.#context;
    const nowMs = clock.wallMs();
    const chain = chainOf(check.secret);
    const dueMs = Math.max(this.#checksAtMs.get(chain) ?? 0, this.#pausedUntilMs);
    if (dueMs > nowMs) return dueMs;
    for (const [key, atMs] of this.#checksAtMs) if (atMs <= nowMs) this.#checksAtMs.delete(key);
    let waitMs: number;
    try {
      waitMs = (await this.#check(check, nowMs)) ?? INTERVAL_MS.default;
    } catch (error) {
      if (!(error instanceof AcmeError)) throw error;
      const { namespace, secretName: secret } = check.wanted;
      logger.warn("cannot ask when to renew a certificate", {
        namespace,
        secret,
        error: error.message,
      });
      waitMs = error.retryAtMs === undefined ? INTERVAL_MS.failed : error.retryAtMs - nowMs;
      if (error.isTransient && error.status === undefined) this.#pausedUntilMs = nowMs + waitMs;
    }
    const nextMs = nowMs + Math.min(Math.max(waitMs, INTERVAL_MS.min), INTERVAL_MS.max);
    this.#checksAtMs.set(chain, nextMs);
    return nextMs;
  }

  /** Returns the wait that the authority asks for. */
  async #check(
    { wanted, secret, issued, openSession }: RenewalCheck,
    nowMs: number,
  ): Promise<number | undefined> {
    const id = readRenewalId(secret);
    const acme = await openSession();
    if (id === undefined || !acme.hasRenewalInfo) return undefined;
    const response = await acme.getRenewalInfo(id);
    const choice = chooseInRenewalWindow(response, { id, plannedMs: issued.renewAtMs, nowMs });
    if (choice) {
      const annotations = {
        ...secret.metadata.annotations,
        ...issuedAnnotations({ ...issued, renewAtMs: choice.renewAtMs }, chainOf(secret)),
      };
      const metadata = { ...secret.metadata, annotations };
      await this.#context.client.update(SECRETS, { ...secret, metadata });
    }
    if (choice?.isUnexpected) {
      const url = response.json["explanationURL"];
      const more = typeof url === "string" ? `; see ${url.slice(0, URL_LENGTH_MAX)}` : "";
      const text = `the authority asks for an early renewal, which begins at ${timeText(choice.renewAtMs)}${more}`;
      this.#events.record(wanted, ACME_REASONS.early, text);
    }
    return retryAfterMs(response, nowMs);
  }
}

/** The secret must hold a certificate of this controller. */
export function readRenewalId(secret: Secret): string | undefined {
  return renewalIdOf(new X509Certificate(Buffer.from(chainOf(secret), "base64")));
}

function chainOf({ data }: Secret): string {
  return data?.["tls.crt"] ?? "";
}

/** Renews a certificate before it expires, as long as its holder runs. */
import { X509Certificate } from "node:crypto";
import { type Clock, errorText, type Logger, type Random, sleep } from "@sagong/base";
import { DATE_POLL_MS } from "@sagong/client/pki";

export interface RenewableCertificate {
  /** Description for the log. */
  readonly name: string;
  /** PEM; undefined if there is no certificate yet. */
  readonly cert: string | undefined;
  /** Requests and installs the next certificate, and resolves with it. */
  readonly renew: () => Promise<string>;
}

export interface RenewalDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/**
 * Renewal time as a share of the lifetime, between 70 and 90 % as in the kubelet. It is random, so
 * that not all nodes renew at the same time.
 */
const EARLIEST = 0.7;
const SPREAD = 0.2;

/** Resolves when `signal` is aborted. */
export async function runRenewalLoop(
  { name, cert, renew }: RenewableCertificate,
  { clock, random, logger, signal }: RenewalDependencies,
): Promise<void> {
  let dueMs = cert === undefined ? 0 : renewalMs(cert, random);
  while (!signal.aborted) {
    if (clock.wallMs() >= dueMs) {
      try {
        dueMs = renewalMs(await renew(), random);
        logger.info("certificate renewed", { certificate: name });
      } catch (error) {
        if (signal.aborted) return;
        logger.warn("certificate not renewed yet", { certificate: name, error: errorText(error) });
      }
    }
    await sleep(clock, DATE_POLL_MS, signal);
  }
}

function renewalMs(cert: string, random: Random): number {
  const { validFrom, validTo } = new X509Certificate(cert);
  const [startMs, endMs] = [Date.parse(validFrom), Date.parse(validTo)];
  return startMs + (endMs - startMs) * (EARLIEST + SPREAD * (random.nextUint32() / 2 ** 32));
}

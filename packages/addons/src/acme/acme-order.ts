/**
 * The steps of an ACME order (RFC 8555, 7.4). Each step begins with the state that the authority
 * reports, so another process can continue an order at any point.
 */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { errorText, isRecord } from "@sagong/base";
import { writeCertificateRequest } from "@sagong/client/pki";
import { type AcmeClient, AcmeError, describeProblem, locationOf } from "./acme-client.ts";
import { newPrivateKey } from "./acme-store.ts";
import type { OpenOrder } from "./plan.ts";

export interface DownloadedCertificate {
  /** PEM certificates, the host's first. */
  readonly chain: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

export interface OrderTask {
  readonly hosts: readonly string[];
  /** Stores the order's progress, and publishes its answers. */
  readonly save: (order: OpenOrder) => Promise<void>;
}

interface Authorization {
  readonly host: string;
  readonly status: unknown;
  /** The HTTP-01 challenge. Empty if the authority offers none. */
  readonly challenge: Readonly<Record<string, unknown>>;
}

/** `replaces` is the ID of the hosts' current certificate (RFC 9773, 5). */
export async function createOrder(
  acme: AcmeClient,
  hosts: readonly string[],
  replaces?: string,
): Promise<OpenOrder> {
  const identifiers = hosts.map((value) => ({ type: "dns", value }));
  try {
    const response = await acme.post(acme.urlOf("newOrder"), { identifiers, replaces });
    return { url: locationOf(response), privateKey: newPrivateKey(), answers: {} };
  } catch (error) {
    // An earlier order or another account may hold the certificate. That must not stop its renewal.
    const isRefused = error instanceof AcmeError && !error.isTransient && !error.retryAtMs;
    if (replaces === undefined || !isRefused) throw error;
    return createOrder(acme, hosts);
  }
}

/**
 * Takes the next step. Returns undefined if the authority is still working. Rejects with `AcmeError`
 * if the order or a request has failed.
 */
export async function advanceOrder(
  acme: AcmeClient,
  open: OpenOrder,
  { hosts, save }: OrderTask,
): Promise<DownloadedCertificate | undefined> {
  const { url, privateKey } = open;
  const { json: order } = await acme.post(url);
  switch (order["status"]) {
    case "pending": {
      const started = new Set(open.startedChallenges);
      const authorizations = await readAuthorizations(acme, order);
      const pending = authorizations.filter(({ status }) => status === "pending");
      const answers = { ...open.answers, ...(await answersFor(acme, pending)) };
      await save({ ...open, answers });
      for (const { challenge } of pending) {
        const challengeUrl = String(challenge["url"]);
        if (challenge["status"] !== "pending" || started.has(challengeUrl)) continue;
        await startChallenge(acme, challengeUrl);
        started.add(challengeUrl);
        await save({ ...open, answers, startedChallenges: [...started] });
      }
      return undefined;
    }
    case "ready":
      await acme.post(String(order["finalize"]), { csr: requestFor(hosts, privateKey) });
      return undefined;
    case "processing":
      return undefined;
    case "valid": {
      const { text } = await acme.post(String(order["certificate"]));
      return checkCertificate(text, { hosts, privateKey });
    }
    default:
      throw new AcmeError(await explainFailure(acme, order));
  }
}

async function answersFor(
  acme: AcmeClient,
  pending: readonly Authorization[],
): Promise<OpenOrder["answers"]> {
  const answers: Record<string, string> = {};
  for (const { host, challenge } of pending) {
    const { token } = challenge;
    if (typeof token !== "string" || !/^[\w-]{1,256}$/.test(token))
      throw new AcmeError(`the authority offers no HTTP-01 challenge for ${host}`);
    answers[host] = await acme.answerFor(token);
  }
  return answers;
}

/**
 * A start is repeated only after a lost answer or a crash. Let's Encrypt then answers `conflict`,
 * which means that the check is in progress.
 */
async function startChallenge(acme: AcmeClient, url: string): Promise<void> {
  try {
    await acme.post(url, {});
  } catch (error) {
    if (!(error instanceof AcmeError) || error.problemType !== "conflict") throw error;
  }
}

async function readAuthorizations(
  acme: AcmeClient,
  order: Readonly<Record<string, unknown>>,
): Promise<readonly Authorization[]> {
  const found: Authorization[] = [];
  for (const url of toArray(order["authorizations"])) {
    const { identifier, status, challenges } = (await acme.post(String(url))).json;
    const challenge = toArray(challenges)
      .filter(isRecord)
      .find(({ type }) => type === "http-01");
    const host = isRecord(identifier) ? String(identifier["value"]) : "";
    found.push({ host, status, challenge: challenge ?? {} });
  }
  return found;
}

async function explainFailure(
  acme: AcmeClient,
  order: Readonly<Record<string, unknown>>,
): Promise<string> {
  for (const { host, challenge } of await readAuthorizations(acme, order)) {
    const problem = describeProblem(challenge["error"]);
    if (problem !== undefined)
      return `the authority could not verify ${host}, whose DNS records must lead to port 80 of this cluster (${problem})`;
  }
  return `the order failed: ${describeProblem(order["error"]) ?? `its status is ${String(order["status"])}`}`;
}

/** The certificate request as DER in base64url. */
function requestFor(names: readonly string[], privateKey: string): string {
  const content = { subject: { commonName: "", organization: "" }, names, addresses: [] };
  const pem = writeCertificateRequest(content, createPrivateKey(privateKey));
  return Buffer.from(pem.replaceAll(/-----.*-----/g, ""), "base64").toString("base64url");
}

/** An unusable certificate must not replace one that works. */
function checkCertificate(
  chain: string,
  { hosts, privateKey }: { readonly hosts: readonly string[]; readonly privateKey: string },
): DownloadedCertificate {
  let certificate: X509Certificate;
  try {
    certificate = new X509Certificate(chain);
  } catch (error) {
    throw new AcmeError(`the authority sent an invalid certificate: ${errorText(error)}`);
  }
  const hasHosts = hosts.every((host) => certificate.checkHost(host) !== undefined);
  if (!hasHosts || !certificate.checkPrivateKey(createPrivateKey(privateKey)))
    throw new AcmeError("the authority sent a certificate for other hosts or another key");
  const { validFrom, validTo } = certificate;
  return { chain, notBeforeMs: Date.parse(validFrom), notAfterMs: Date.parse(validTo) };
}

function toArray(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

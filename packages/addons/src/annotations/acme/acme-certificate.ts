/**
 * The record that the ACME controller leaves on the secrets that it writes, and the state of a
 * requested certificate. Pure.
 */
import { hashText } from "@sagong/base";
import type { Event, Secret } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import { eventDetailsOf } from "@sagong/api/extensions";
import { ACME_DISABLED } from "./acme-config-maps.ts";
import type { AcmeRequest } from "./acme-requests.ts";

const PREFIX = "acme.sagong.dev/";

/** Reasons of the controller's events. */
export const ACME_REASONS = {
  ordered: "CertificateOrdered",
  issued: "CertificateIssued",
  early: "CertificateRenewsEarly",
  failed: "CertificateFailed",
  refused: "CertificateRefused",
  foreign: "CertificateNotManaged",
  disabled: "CertificatesDisabled",
} as const;

export interface IssuedCertificate {
  readonly server: string;
  readonly hosts: readonly string[];
  readonly renewAtMs: number;
  readonly notAfterMs: number;
}

export interface AcmeStatus {
  /**
   * `foreign`: the secret belongs to someone else. `missing`: a host has no certificate yet.
   * `overdue`: the certificate is valid, but its renewal has failed.
   */
  readonly state: "valid" | "foreign" | "missing" | "overdue" | "expired";
  /** Rest of a sentence that begins with "The certificate". */
  readonly text: string;
  /** The controller's warnings about this certificate since it was last issued. */
  readonly warnings: readonly string[];
}

/** `chain` is the value of `tls.crt`, in base64. */
export function issuedAnnotations(
  { server, hosts, renewAtMs, notAfterMs }: IssuedCertificate,
  chain: string,
): Readonly<Record<string, string>> {
  return {
    [`${PREFIX}server`]: server,
    [`${PREFIX}hosts`]: hosts.join(","),
    [`${PREFIX}renew-at`]: timeText(renewAtMs),
    [`${PREFIX}not-after`]: timeText(notAfterMs),
    [`${PREFIX}checksum`]: String(hashText(chain)),
  };
}

/** Undefined if the controller did not write the secret, or if someone replaced its certificate. */
export function readIssuedCertificate({ metadata, data }: Secret): IssuedCertificate | undefined {
  const read = (name: string): string => metadata.annotations?.[`${PREFIX}${name}`] ?? "";
  if (read("checksum") !== String(hashText(data?.["tls.crt"] ?? ""))) return undefined;
  return {
    server: read("server"),
    hosts: read("hosts").split(","),
    renewAtMs: Date.parse(read("renew-at")) || 0,
    notAfterMs: Date.parse(read("not-after")) || 0,
  };
}

/** `events` are those of the ingress or gateway, oldest first. */
export function acmeStatusOf(
  { secretName, hosts }: AcmeRequest,
  {
    secret,
    events,
    nowMs,
    isEnabled,
  }: {
    readonly secret: Secret | undefined;
    readonly events: readonly Event[];
    readonly nowMs: number;
    /** Whether the settings exist. Undefined if the reader cannot see them: the events then tell. */
    readonly isEnabled: boolean | undefined;
  },
): AcmeStatus {
  const own = events.filter((event) => eventDetailsOf(event).secret === secretName);
  const isOn = isEnabled ?? own.at(-1)?.reason !== ACME_REASONS.disabled;
  const warnings = isOn ? findWarnings(own) : [ACME_DISABLED];
  const issued = secret && readIssuedCertificate(secret);
  if (secret && !issued) {
    const text = `comes from secret/${secretName}, which Sagong did not write and does not renew`;
    return { state: "foreign", text, warnings: [] };
  }
  if (!issued) return { state: "missing", text: "has not been issued yet", warnings };
  const end = timeText(issued.notAfterMs);
  if (nowMs >= issued.notAfterMs) return { state: "expired", text: `expired at ${end}`, warnings };
  const missing = hosts.filter((host) => !issued.hosts.includes(host));
  if (missing.length > 0)
    return { state: "missing", text: `does not include ${missing.join(", ")} yet`, warnings };
  return nowMs >= issued.renewAtMs && warnings.length > 0
    ? { state: "overdue", text: `expires at ${end}, and its renewal has failed`, warnings }
    : { state: "valid", text: `is valid until ${end}`, warnings: [] };
}

/** The latest refusal, and the latest failure if no certificate was issued after it. */
function findWarnings(own: readonly Event[]): readonly string[] {
  const { failed, issued, refused } = ACME_REASONS;
  const outcome = own.findLast(({ reason }) => reason === failed || reason === issued);
  return [
    own.findLast(({ reason }) => reason === refused),
    outcome?.reason === failed ? outcome : undefined,
  ].flatMap((event) => eventDetailsOf(event).text ?? []);
}

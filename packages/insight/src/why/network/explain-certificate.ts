/** Checks the certificate in a TLS secret. Pure. */
import { SECRETS } from "@sagong/api";
import type { Secret } from "@sagong/api/gen/core-v1";
import { humanDuration } from "@sagong/api/meta";
import { quoteIfNeeded } from "@sagong/base";
import { type Answer, formatList, healthyAnswer, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { findDeletion } from "../broken-reference.ts";
import { agoText } from "../moment-text.ts";
import { nameHints } from "../name-hints.ts";

export interface CertificateUse {
  /** The ingress or gateway that uses the secret. */
  readonly about: string;
  readonly field: string;
  readonly namespace: string;
  readonly name: string;
  /** The hosts that the certificate must be valid for. */
  readonly hosts: readonly string[];
}

/** Undefined if the secret cannot be read. */
export function explainCertificate(facts: Facts, use: CertificateUse): Answer | undefined {
  const { about, field, namespace, name, hosts } = use;
  const secret = facts.find(SECRETS, { namespace, name });
  if (secret === undefined) return undefined;
  const whose = hosts.length > 0 ? `the certificate of ${formatList(hosts)}` : "its certificate";
  const needs = `needs ${whose} from secret/${name}, which`;
  const create = `kubectl create secret tls ${quoteIfNeeded(name)} -n ${namespace} --cert=… --key=…`;
  if (secret === "absent") {
    const { text, ...advice } = findDeletion(facts, SECRETS, { namespace, name }) ?? {
      text: `does not exist in ${namespace}`,
      help: [...nameHints(facts, SECRETS, { namespace, name }), create],
    };
    return problemAnswer(about, `${needs} ${text}`, { field, ...advice });
  }
  if (!secret.data?.["tls.crt"] || !secret.data["tls.key"])
    return problemAnswer(about, `${needs} has no tls.crt and tls.key`, { field, help: [create] });
  const state = certificateState(facts, secret, hosts);
  if (!state) return undefined;
  if (state.isWell) return healthyAnswer(`secret/${name}`, state.text);
  const help = [`${create} --dry-run=client -o yaml | kubectl apply -f -`];
  return problemAnswer(about, `${needs} ${state.text}`, { field, help });
}

/** Undefined if certificates cannot be inspected. */
export function certificateState(
  facts: Facts,
  { data = {} }: Secret,
  hosts: readonly string[],
): Pick<Answer, "isWell" | "text"> | undefined {
  const { inspectCertificate, nowMs } = facts;
  if (!inspectCertificate) return undefined;
  const found = inspectCertificate(data["tls.crt"] ?? "", data["tls.key"] ?? "");
  const fault = (text: string) => ({ isWell: false, text });
  if (!found) return fault("has no certificate in PEM format in tls.crt");
  const { notBeforeMs, notAfterMs, commonName = "" } = found;
  if (!found.hasMatchingKey) return fault("has a tls.key that does not belong to its certificate");
  if (notAfterMs < nowMs)
    return fault(`has a certificate that expired ${agoText(nowMs - notAfterMs)}`);
  if (notBeforeMs > nowMs)
    return fault(
      `has a certificate that only becomes valid in ${humanDuration(notBeforeMs - nowMs)}`,
    );
  const names = found.hosts.length > 0 ? found.hosts : [commonName];
  const missing = hosts.filter((host) => !names.some((name) => coversHost(name, host)));
  if (missing.length > 0)
    return fault(`has a certificate for ${formatList(names)}, not for ${formatList(missing)}`);
  const left = humanDuration(notAfterMs - nowMs);
  return {
    isWell: true,
    text: `has a certificate for ${formatList(names)} that expires in ${left}`,
  };
}

/** Whether a name in a certificate covers a host. A wildcard replaces exactly one label. */
export function coversHost(name: string, host: string): boolean {
  const [own, wanted] = [name.toLowerCase(), host.toLowerCase()];
  return own === wanted || own === `*${wanted.slice(wanted.indexOf("."))}`;
}

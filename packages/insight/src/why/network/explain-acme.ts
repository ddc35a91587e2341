/** Explains the certificates that an ingress or gateway orders by ACME. Pure. */
import {
  ACME_DISABLED,
  ACME_RETRY,
  ACME_SETTINGS,
  type AcmeRequest,
  acmeStatusOf,
} from "@sagong/addons/annotations";
import { CONFIG_MAPS, SECRETS, type Stored } from "@sagong/api";
import { type Answer, formatList, healthyAnswer, problemAnswer, withNamespace } from "../answer.ts";
import type { Facts } from "../facts.ts";

/** Returns one answer for each certificate, and one for each host that cannot have one. */
export function explainAcme(
  facts: Facts,
  { about, object }: { readonly about: string; readonly object: Stored },
  requests: readonly AcmeRequest[],
): readonly Answer[] {
  const { namespace } = object.metadata;
  const settings = facts.find(CONFIG_MAPS, ACME_SETTINGS);
  const isEnabled = settings === undefined ? undefined : settings !== "absent";
  return requests.flatMap((request) => {
    const { secretName: name, hosts, refusals, field } = request;
    const found = name === "" ? "absent" : facts.find(SECRETS, { namespace, name });
    if (found === undefined) return [];
    const secret = found === "absent" ? undefined : found;
    const events = facts.events(object);
    const { state, text, warnings } = acmeStatusOf(request, {
      secret,
      events,
      nowMs: facts.nowMs,
      isEnabled,
    });
    if (state === "foreign") return [healthyAnswer(about, `has a certificate that ${text}`)];
    const refused = refusals.map((why) =>
      problemAnswer(about, `gets no certificate: ${why}`, { field }),
    );
    if (hosts.length === 0) return refused;
    const names = formatList(hosts);
    if (state === "valid")
      return [...refused, healthyAnswer(about, `has a certificate for ${names} that ${text}`)];
    const help = [
      `check that the DNS records of ${names} lead to this cluster, and that it runs with --public-ports`,
      `to try again now: kubectl annotate --overwrite ${withNamespace(about, object)} ${ACME_RETRY}=$(date +%s)`,
    ];
    const advice = warnings.includes(ACME_DISABLED)
      ? { help: warnings }
      : { evidence: warnings, help };
    return [
      ...refused,
      problemAnswer(about, `needs a certificate for ${names}, which ${text}`, {
        field,
        ...(warnings.length > 0 ? advice : {}),
      }),
    ];
  });
}

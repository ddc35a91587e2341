/** The ConfigMaps in kube-system that hold the ACME settings and the open challenges. Pure. */
import type { ConfigMap } from "@sagong/api/gen/core-v1";

/**
 * Written by administrators. No authority is contacted unless it exists. Its optional keys are
 * `server`, `email`, `ca` and `owners`.
 */
export const ACME_SETTINGS = { namespace: "kube-system", name: "acme" } as const;
/** Written by the ACME controller, and read by the ingress. Each key is a host. */
export const ACME_CHALLENGES = { namespace: "kube-system", name: "acme-challenges" } as const;

export const ACME_ENABLE_COMMAND = "kubectl create configmap acme -n kube-system";
export const ACME_DISABLED: string = `certificates by ACME are turned off; to turn them on and accept the terms of Let's Encrypt: ${ACME_ENABLE_COMMAND}`;

const LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";

export interface AcmeSettings {
  /** URL of the authority's directory. */
  readonly server: string;
  readonly email: string | undefined;
  /** PEM certificates to trust for `server`. Undefined: the machine's authorities. */
  readonly ca: string | undefined;
  /** Namespaces by host. They decide if several namespaces use a host. */
  readonly owners: ReadonlyMap<string, string>;
}

/** Returns a sentence if a setting is invalid. */
export function parseAcmeSettings(data: ConfigMap["data"] = {}): AcmeSettings | string {
  const { server = "", email = "", ca = "", owners = "", ...others } = data;
  const invalid = (key: string, value: string, expected: string): string =>
    `${key} is ${JSON.stringify(value.slice(0, 80))}, expected ${expected}`;
  // A misspelled `server` must not send orders to the default authority.
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) return invalid("a key", unknown, "server, email, ca or owners");
  if (!/^(?:https:\/\/[^\s/]\S*)?$/.test(server.trim()))
    return invalid("server", server, `an https:// URL such as ${LETS_ENCRYPT}`);
  if (!/^(?:[^\s@,]+@[^\s@,]+)?$/.test(email.trim())) return invalid("email", email, "one address");
  if (ca !== "" && !ca.includes("-----BEGIN CERTIFICATE-----"))
    return invalid("ca", ca.split("\n", 1).join(""), "certificates in PEM format");
  const pairs = owners.split(/[\s,]+/).filter(Boolean);
  const bad = pairs.find((pair) => !/^[^=]+=[^=]+$/.test(pair));
  if (bad !== undefined) return invalid("an entry of owners", bad, "HOST=NAMESPACE");
  return {
    server: server.trim() || LETS_ENCRYPT,
    email: email.trim() || undefined,
    ca: ca || undefined,
    owners: new Map(
      pairs.map((pair) => pair.toLowerCase().split("=")).map(([host = "", to = ""]) => [host, to]),
    ),
  };
}

export interface AcmeHost {
  /** The only namespace that gets certificates for the host. */
  readonly namespace: string;
  /** Answers to open challenges. Each has the form `TOKEN.THUMBPRINT` (RFC 8555, 8.1). */
  readonly answers: readonly string[];
}

export function formatAcmeHost({ namespace, answers }: AcmeHost): string {
  return [namespace, ...answers].join(" ");
}

/** Reads a host's entry in the ConfigMap of challenges. */
export function findAcmeHost(data: ConfigMap["data"], host: string): AcmeHost | undefined {
  if (!data || !Object.hasOwn(data, host)) return undefined;
  const [namespace = "", ...answers] = (data[host] ?? "").split(" ");
  return { namespace, answers };
}

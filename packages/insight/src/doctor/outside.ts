/** Judges name servers and registries. Pure. */
import { quoteIfNeeded } from "@sagong/base";
import { SET_CLOCK } from "./clock.ts";
import {
  withSudoIfNeeded,
  type Finding,
  okFinding,
  problemFinding,
  skippedFinding,
  warningFinding,
} from "./finding.ts";
import type { MachineFacts } from "./machine-facts.ts";

export interface DnsFacts {
  /** The name for which the servers were asked. */
  readonly name: string;
  readonly servers: readonly { readonly host: string; readonly error?: string }[];
  /** False if the machine has no default route, or a proxy resolves its names. */
  readonly isNeeded: boolean;
}

export type EndpointFacts = { readonly host: string } & (
  | { readonly outcome: "unasked" }
  | { readonly outcome: "failed"; readonly error: string }
  /** `aheadMs`: this machine's time minus the registry's time. */
  | { readonly outcome: "answered"; readonly aheadMs: number | undefined }
);

export interface RegistryFacts {
  readonly name: string;
  /**
   * False for Docker Hub if it is only the default and was not chosen. A machine may work without
   * Docker Hub.
   */
  readonly isChosen: boolean;
  /** Mirrors first, then the registry itself. */
  readonly endpoints: readonly EndpointFacts[];
}

/** Address of systemd-resolved. */
const STUB = "127.0.0.53";

export function diagnoseDns(
  { name, servers, isNeeded }: DnsFacts,
  machine: MachineFacts,
): readonly Finding[] {
  const dead = servers.filter(({ error }) => error !== undefined);
  const list = dead.map(({ host, error }) => `${host} (${error})`).join(", ");
  if (dead.length === servers.length) {
    const isStub = dead.some(({ host }) => host === STUB);
    const fix = withSudoIfNeeded(
      isStub ? "systemctl restart systemd-resolved" : "${EDITOR:-vi} /etc/resolv.conf",
      machine,
    );
    const message = `No name server of /etc/resolv.conf answers for ${name}, so pods resolve only the cluster's names: ${list}`;
    return [(isNeeded ? problemFinding : warningFinding)("dns", message, fix)];
  }
  if (dead.length === 0)
    return [
      okFinding("dns", `The name servers answer: ${servers.map(({ host }) => host).join(", ")}`),
    ];
  const scripts = dead.map(
    ({ host }) =>
      `-e ${quoteIfNeeded(`/^nameserver[[:space:]]*${host.replaceAll(".", "\\.")}[[:space:]]*$/d`)}`,
  );
  const fix = withSudoIfNeeded(
    `sed -i --follow-symlinks ${scripts.join(" ")} /etc/resolv.conf`,
    machine,
  );
  return [
    warningFinding(
      "dns",
      `Some name servers do not answer, which slows down lookups: ${list}`,
      fix,
    ),
  ];
}

export function diagnoseRegistry(
  { name, isChosen, endpoints }: RegistryFacts,
  machine: MachineFacts,
): readonly Finding[] {
  const isUsable = endpoints.some(({ outcome }) => outcome === "answered");
  return endpoints.map((endpoint, at) => {
    const { host } = endpoint;
    const isMirror = at < endpoints.length - 1;
    const title = isMirror ? `${host}, a mirror of ${name},` : name;
    if (endpoint.outcome === "answered") return okFinding("registries", `${title} answers`);
    if (endpoint.outcome === "unasked")
      return skippedFinding("registries", `${title} was not asked, because no name server answers`);
    const { advice, fix } = remedyOf(endpoint, { name, machine });
    const level = isChosen && !isUsable ? problemFinding : warningFinding;
    return level(
      "registries",
      `No image can be pulled from ${title.replace(/,$/, "")}: ${endpoint.error.trim()}. ${advice}`,
      fix,
    );
  });
}

function remedyOf(
  { host, error }: { readonly host: string; readonly error: string },
  { name, machine }: { readonly name: string; readonly machine: MachineFacts },
): { readonly advice: string; readonly fix: string } {
  const insecure = `sagong start --insecure-registry ${quoteIfNeeded(host)}`;
  if (/certificate (?:is not yet valid|has expired)/.test(error))
    return {
      advice: "This machine's clock may be wrong",
      fix: withSudoIfNeeded(SET_CLOCK, machine),
    };
  if (/self.signed|unable to (?:get|verify)/.test(error)) {
    const trust = machine.install("").includes("apt-get")
      ? "cp authority.crt /usr/local/share/ca-certificates/ && update-ca-certificates"
      : "trust anchor authority.crt";
    const advice =
      "This machine does not trust the registry's authority. Save its certificate as authority.crt";
    return { advice, fix: withSudoIfNeeded(trust, machine) };
  }
  if (/wrong version number|packet length too long/.test(error))
    return {
      advice: "The registry speaks plain HTTP, which anybody on the way can read and change",
      fix: insecure,
    };
  if (error.includes("altnames"))
    return {
      advice: "The certificate is for another name. Use that name, or accept any certificate",
      fix: insecure,
    };
  return {
    advice: "Check the address and HTTPS_PROXY, or use a mirror",
    fix: `sagong start --registry-mirror ${quoteIfNeeded(name)}=https://MIRROR`,
  };
}

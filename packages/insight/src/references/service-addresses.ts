/**
 * Finds the addresses in a pod's variables and arguments that may belong to services. Programs get
 * addresses as plain text, so the caller must compare them with the services that exist. Pure.
 */
import type { Container, PodSpec } from "@sagong/api/gen/core-v1";

export interface ServiceAddress {
  /** The host as it is written, for example `db.shop.svc`. */
  readonly host: string;
  readonly name: string;
  /** Undefined if the host has no namespace, and therefore means the pod's own. */
  readonly namespace: string | undefined;
  /** Undefined if neither the text nor its scheme gives a port. */
  readonly port: number | undefined;
  /** Whether the host contains `.svc`, and therefore cannot be anything but a service. */
  readonly isQualified: boolean;
  readonly field: string;
  /** Name of the variable. Undefined for an argument. */
  readonly variable: string | undefined;
}

/** Longer texts are scripts or documents. */
const MAX_TEXT_LENGTH = 1_000;
const HOST = String.raw`([a-z][a-z\d.-]*)`;
const IN_URL = new RegExp(
  String.raw`\b([a-z][a-z\d+]*):\/\/(?:[^\s/@]*@)?${HOST}(?::(\d{1,5}))?(?=$|[\s/?,;"'])`,
  "g",
);
const HOST_AND_PORT = new RegExp(String.raw`^${HOST}(?::(\d{1,5}))?$`);
/** Names of variables and flags whose values are addresses. */
const ADDRESS_NAME =
  /(?:^|[_.-])(?:host|hostname|addr|address|server|endpoint|broker|url|uri)(?:s|es)?$/i;
/** Names of variables and flags with the program's own address, or with addresses of other programs. */
const NOT_A_TARGET =
  /listen|bind|advertis|public|external|origin|allowed|proxy|issuer|audience|redirect|callback|virtual/i;
const SCHEME_PORTS: Readonly<Record<string, number>> = { http: 80, https: 443, ws: 80, wss: 443 };
/** Schemes whose first part is not a host. */
const WITHOUT_HOST =
  /^(?:file|unix|s3a?|gs|az|sqlite\d?|spiffe|kubernetes|oci|docker|vault|env|secret)$/;

export function serviceAddressesOf(
  spec: PodSpec | undefined,
  field = "spec",
): readonly ServiceAddress[] {
  return (["initContainers", "containers"] as const).flatMap((list) =>
    (spec?.[list] ?? []).flatMap((one, i) => containerAddresses(one, `${field}.${list}[${i}]`)),
  );
}

function containerAddresses(container: Container, place: string): readonly ServiceAddress[] {
  const { env = [] } = container;
  const variables = env.flatMap(({ name, value = "" }, i) => {
    const portName = name.replace(/HOST(?:NAME)?$/, "PORT");
    const port = portName === name ? undefined : env.find((one) => one.name === portName)?.value;
    const text = /^\d+$/.test(port ?? "") && !value.includes(":") ? `${value}:${port}` : value;
    return addressesIn(name, text, { field: `${place}.env[${i}]`, variable: name });
  });
  const words = (["command", "args"] as const).flatMap((list) =>
    (container[list] ?? []).flatMap((word, i, all) => {
      const [, flag, value] = /^(--?[\w.-]+)=(.*)$/.exec(word) ?? [];
      const previous = all[i - 1]?.startsWith("--") ? all[i - 1] : undefined;
      const source = { field: `${place}.${list}[${i}]`, variable: undefined };
      return addressesIn(flag ?? previous ?? "", value ?? word, source);
    }),
  );
  return [...variables, ...words];
}

type AddressSource = Pick<ServiceAddress, "field" | "variable">;

function addressesIn(name: string, text: string, source: AddressSource): readonly ServiceAddress[] {
  if (text.length > MAX_TEXT_LENGTH || NOT_A_TARGET.test(name)) return [];
  if (text.includes("://")) {
    return [...text.matchAll(IN_URL)].flatMap(([, scheme = "", host = "", port]) =>
      WITHOUT_HOST.test(scheme)
        ? []
        : toAddress(host, port ? Number(port) : SCHEME_PORTS[scheme], source),
    );
  }
  return text.split(",").flatMap((part) => {
    const [, host, port] = HOST_AND_PORT.exec(part.trim()) ?? [];
    if (!host || !(ADDRESS_NAME.test(name) || host.includes(".svc"))) return [];
    return toAddress(host, port ? Number(port) : undefined, source);
  });
}

function toAddress(
  host: string,
  port: number | undefined,
  source: AddressSource,
): readonly ServiceAddress[] {
  const parsed = parseServiceHost(host);
  return parsed ? [{ ...parsed, host, port, ...source }] : [];
}

/**
 * Splits `NAME`, `NAME.NAMESPACE` and `[POD.]NAME.NAMESPACE.svc[.DOMAIN]`. Undefined if the host
 * cannot be a service.
 */
export function parseServiceHost(
  host: string,
): Pick<ServiceAddress, "name" | "namespace" | "isQualified"> | undefined {
  const labels = host.replace(/\.$/, "").split(".");
  const svc = labels.indexOf("svc");
  const isQualified =
    (svc === 2 || svc === 3) && (svc === labels.length - 1 || labels.at(-1) === "local");
  if (!isQualified && (labels.length > 2 || labels.at(-1) === "localhost")) return undefined;
  const [name = "", namespace] = isQualified ? labels.slice(svc - 2, svc) : labels;
  return { name, namespace, isQualified };
}

/** Generators for services and ingresses. */
import { CommandError } from "@sagong/client/session";
import type { Option } from "commander";
import {
  collectCommaSeparated,
  collectUnsplit,
  parseSignedInteger,
  option,
} from "../../session/kubectl-flags.ts";
import { type Generator, objectOf } from "./generator.ts";
import { numberOrText, parsePairFlags } from "./key-values.ts";

interface ServiceFlags {
  readonly tcp?: readonly string[];
  readonly nodePort?: number;
  readonly clusterip?: string;
  readonly externalName?: string;
}

type ServiceType = "ClusterIP" | "ExternalName" | "LoadBalancer" | "NodePort";

function serviceGenerator(
  type: ServiceType,
  about: string,
  ...options: readonly Option[]
): Generator<ServiceFlags> {
  const word = type.toLowerCase();
  const isName = type === "ExternalName";
  return {
    name: `service ${word}`,
    about,
    usage: isName ? "--external-name=HOST" : "--tcp=PORT[:TARGET]",
    example: `sagong create service ${word} web ${isName ? "--external-name=example.com" : "--tcp=80:8080"}`,
    options: [
      option(
        "--tcp <ports>",
        "port of the service and of the pods, such as 80:8080",
        collectCommaSeparated,
      ),
      ...options,
    ],
    make: ({ name, flags: { tcp = [], nodePort, clusterip, externalName } }) => {
      if (isName && externalName === undefined)
        throw new CommandError('required flag(s) "external-name" not set');
      if (!isName && clusterip !== "None" && tcp.length === 0)
        throw new CommandError("at least one tcp port specifier must be provided");
      const labels = { app: name };
      const ports = tcp.map((text) => ({
        ...parseServicePort(text),
        ...(nodePort ? { nodePort } : {}),
      }));
      const spec = {
        type,
        selector: labels,
        ...(ports.length === 0 ? {} : { ports }),
        ...(clusterip === undefined ? {} : { clusterIP: clusterip }),
        ...(externalName === undefined ? {} : { externalName }),
      };
      return objectOf("v1", "Service", { name, labels, spec });
    },
  };
}

export const SERVICES: readonly Generator<ServiceFlags>[] = [
  serviceGenerator(
    "ClusterIP",
    "a service with an address inside the cluster",
    option("--clusterip <address>", "address of the service; None: a headless service"),
  ),
  serviceGenerator(
    "NodePort",
    "a service with a port on every node",
    option("--node-port <port>", "port on the nodes", parseSignedInteger),
  ),
  serviceGenerator("LoadBalancer", "a service with an address outside the cluster"),
  serviceGenerator(
    "ExternalName",
    "a service that is an alias for an external host name",
    option("--external-name <host>", "external host name"),
  ),
];

/** Parses `80`, `80:8080` or `80:http`. */
function parseServicePort(text: string): object {
  const [own = "", target = own, ...rest] = text.split(":");
  const port = Number(own);
  if (!Number.isInteger(port) || port < 1 || port > 65_535 || target === "" || rest.length > 0)
    throw new CommandError(`invalid port ${text}: expected PORT or PORT:TARGET, such as 80:8080`);
  const name = target === own ? own : `${own}-${target}`;
  return { name, port, protocol: "TCP", targetPort: numberOrText(target) };
}

interface IngressFlags {
  readonly rule?: readonly string[];
  readonly class?: string;
  readonly defaultBackend?: string;
  readonly annotation?: readonly string[];
}

export const INGRESS: Generator<IngressFlags> = {
  name: "ingress",
  aliases: ["ing"],
  about: "an ingress, which forwards HTTP requests to services by host and path",
  usage: "--rule=HOST/PATH=SERVICE:PORT[,tls[=SECRET]]",
  example: "sagong create ingress shop --class=main --rule='shop.example.com/*=web:80'",
  options: [
    option(
      "--rule <rule>",
      "rule as host/path=service:port[,tls=secret]; a path that ends in * is a prefix",
      collectUnsplit,
    ),
    option("--class <name>", "name of the ingress class"),
    option("--default-backend <service:port>", "service for requests that match no rule"),
    option("--annotation <pair>", "key=value", collectUnsplit),
  ],
  make: ({ name, flags }) => {
    const { rule: texts = [], defaultBackend } = flags;
    if (texts.length === 0 && defaultBackend === undefined)
      throw new CommandError(
        "not enough information provided: every ingress has to either specify a default-backend (which catches all traffic) or a list of rules (which catch specific paths)",
      );
    const rules = texts.map(parseIngressRule);
    const hosts = [...new Set(rules.map(({ host }) => host))];
    const tls = rules.flatMap(({ host, secret }) =>
      secret === undefined
        ? []
        : [{ ...(host ? { hosts: [host] } : {}), ...(secret ? { secretName: secret } : {}) }],
    );
    const spec = {
      ...(flags.class === undefined ? {} : { ingressClassName: flags.class }),
      ...(defaultBackend === undefined ? {} : { defaultBackend: backendOf(defaultBackend) }),
      ...(rules.length === 0
        ? {}
        : {
            rules: hosts.map((host) => ({
              ...(host ? { host } : {}),
              http: { paths: rules.filter((rule) => rule.host === host).map(({ path }) => path) },
            })),
          }),
      ...(tls.length === 0 ? {} : { tls }),
    };
    const annotations = parsePairFlags(flags.annotation, "annotation");
    return objectOf("networking.k8s.io/v1", "Ingress", { name, annotations, spec });
  },
};

interface IngressRule {
  readonly host: string;
  readonly path: object;
  /** Empty: TLS with the controller's default certificate. */
  readonly secret: string | undefined;
}

function parseIngressRule(text: string): IngressRule {
  const found = /^([^/=,]*)(\/[^=]*)?=([^,=]+:[^,=]+)(?:,tls(?:=([^,=]*))?)?$/.exec(text);
  if (!found)
    throw new CommandError(
      `rule ${text} is invalid and should be in format host/path=svcname:svcport[,tls[=secret]]`,
    );
  const [, host = "", path = "/", backend = "", secret] = found;
  const isPrefix = path.endsWith("*");
  return {
    host,
    path: {
      path: isPrefix ? path.slice(0, -1) : path,
      pathType: isPrefix ? "Prefix" : "Exact",
      backend: backendOf(backend),
    },
    secret: /,tls(=|$)/.test(text) ? (secret ?? "") : undefined,
  };
}

function backendOf(text: string): object {
  const [name = "", port = "", ...rest] = text.split(":");
  if (name === "" || port === "" || rest.length > 0)
    throw new CommandError(`invalid backend ${text}: expected SERVICE:PORT`);
  const wanted = numberOrText(port);
  return {
    service: { name, port: typeof wanted === "number" ? { number: wanted } : { name: wanted } },
  };
}

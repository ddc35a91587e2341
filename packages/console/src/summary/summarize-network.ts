/** Summarizes services, ingresses and routes. Pure. */
import type { Service } from "@sagong/api/gen/core-v1";
import type { HTTPRoute } from "@sagong/api/gen/gateway-v1";
import type { Ingress, IngressBackend } from "@sagong/api/gen/networking-v1";
import type { RichText } from "../protocol/summary.ts";
import { code, factsOf, type KindSummary, link, pairsOf, tableOf } from "./summary-parts.ts";

export function summarizeService({ metadata, spec, status }: Service): KindSummary {
  const balancers = status?.loadBalancer?.ingress?.map(({ ip, hostname }) => ip ?? hostname) ?? [];
  const ports = (spec?.ports ?? []).map(({ name, port, protocol, targetPort, nodePort }) => [
    `${port}/${protocol ?? "TCP"}`,
    name,
    targetPort,
    nodePort,
  ]);
  return {
    facts: factsOf({
      Type: spec?.type,
      "Name in DNS": code(`${metadata.name}.${metadata.namespace}.svc`),
      Address: spec?.clusterIP === "None" ? "none (headless)" : spec?.clusterIPs?.map(code),
      "External address": [...balancers, ...(spec?.externalIPs ?? []), spec?.externalName].map(
        code,
      ),
      Selector: pairsOf(spec?.selector).map(code),
    }),
    sections: tableOf("Service ports", ["Port", "Name", "Port of the pod", "Node port"], ports),
  };
}

export function summarizeIngress(ingress: Ingress): KindSummary {
  const { rules = [], tls = [], defaultBackend, ingressClassName } = ingress.spec ?? {};
  const secureHosts = new Set(tls.flatMap(({ hosts = [] }) => hosts));
  const addressOf = (host: string | undefined): RichText =>
    hostLink(host, host !== undefined && secureHosts.has(host) ? "https" : "http");
  const backendCells = ({ service, resource }: IngressBackend) => [
    link("services", service?.name, ingress) ?? `${resource?.kind} ${resource?.name}`,
    service?.port?.number ?? service?.port?.name,
  ];
  const rows = rules.flatMap(({ host, http }) =>
    (http?.paths ?? []).map(({ path = "/", pathType, backend }) => [
      host ?? "any",
      code(path),
      pathType,
      ...backendCells(backend),
    ]),
  );
  if (defaultBackend) rows.push(["any", "all others", "", ...backendCells(defaultBackend)]);
  return {
    facts: factsOf({
      Address: [...new Set(rules.map(({ host }) => host))].map(addressOf),
      "Load balancer": ingress.status?.loadBalancer?.ingress?.map((one) =>
        code(one.ip ?? one.hostname),
      ),
      Class: link("ingressclasses.networking.k8s.io", ingressClassName),
      Certificate: tls.map(({ secretName }) => link("secrets", secretName, ingress)),
    }),
    sections: tableOf("Rules", ["Host", "Path", "Match", "Service", "Port"], rows),
  };
}

export function summarizeRoute({ metadata, spec }: HTTPRoute): KindSummary {
  const linkTo = (type: string, name: string, namespace = metadata.namespace): RichText => ({
    text: name,
    place: { type, namespace, name },
  });
  const rows = (spec?.rules ?? []).flatMap(({ matches = [], backendRefs = [] }) => {
    const paths = code(matches.map(({ path }) => path?.value ?? "/").join(", "));
    if (backendRefs.length === 0) return [[paths, "none", "", ""]];
    return backendRefs.map(({ kind = "Service", name, namespace, port, weight }) => [
      paths,
      kind === "Service" ? linkTo("services", name, namespace) : `${kind} ${name}`,
      port,
      backendRefs.length > 1 ? weight : undefined,
    ]);
  });
  return {
    facts: factsOf({
      Hosts: spec?.hostnames?.map(code) ?? "any",
      Gateway: spec?.parentRefs?.map(({ kind = "Gateway", name, namespace }) =>
        kind === "Gateway"
          ? linkTo("gateways.gateway.networking.k8s.io", name, namespace)
          : `${kind} ${name}`,
      ),
    }),
    sections: tableOf("Rules", ["Paths", "Service", "Port", "Weight"], rows),
  };
}

/** A wildcard is no address that a browser can open. */
function hostLink(host: string | undefined, scheme: "http" | "https"): RichText {
  if (host === undefined || !/^[a-z\d.-]+$/.test(host)) return { text: host ?? "any host" };
  return { text: host, url: `${scheme}://${host}/` };
}

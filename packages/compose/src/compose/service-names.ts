/**
 * Converts service names to annotations that the cluster's DNS and nodes act on. No value in the
 * file is rewritten, so programs use the same names as in Docker. Pure.
 */
import {
  HOST_GATEWAY,
  HOSTNAME,
  isHostname,
  isPeerName,
  LINKS,
  linksText,
  NAMES,
  namesAnnotationError,
  namesText,
  PEER_NAME_FORM,
  REPLICA_SUFFIX,
} from "@sagong/addons/annotations";
import { parseIp } from "@sagong/api/meta";
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import { ImportError } from "../source/import-error.ts";
import { dnsLabel, ObjectNames } from "../source/object-names.ts";
import { isSourceList } from "../source/source-tree.ts";
import type { PodSettings, WorkloadNetwork } from "../workload.ts";
import type { ComposeContext } from "./compose-context.ts";
import { type NetworkMembership, networksOf } from "./service-networks.ts";
import { networkOwners, type Service, sharingAnnotations } from "./shared-network.ts";

/** The address in `extra_hosts` that stands for the machine. */
const GATEWAY = "host-gateway";
/** Names that `hostAliases` accepts, in any case. */
const HOST_ALIAS = /^[a-z\d](?:[a-z\d-]*[a-z\d])?(?:\.[a-z\d](?:[a-z\d-]*[a-z\d])?)*$/i;

/** The network settings of each service, by its name. */
export function workloadNetworks(
  services: readonly Service[],
  context: ComposeContext,
): ReadonlyMap<string, WorkloadNetwork> {
  const owners = networkOwners(services);
  const networks = networksOf(services, owners, context);
  const objectNames = new ObjectNames();
  for (const { label } of services) objectNames.take(label, label);
  return new Map(
    services.map((one) => {
      const own = networks.get(one.name);
      const owner = owners.get(one);
      const isApart = ({ name }: Service): boolean =>
        networks.get(name)?.every((other) => !own?.some((mine) => mine.name === other.name)) ===
        true;
      // A service without any network is already isolated by its own policy.
      const others = services.filter(({ name }) => networks.get(name)?.length !== 0);
      const network: WorkloadNetwork = {
        annotations: {
          ...(owner ? joinedNetworkAnnotations(one, owner, own) : annotationsOf(one, own, context)),
          ...sharingAnnotations(one, owners, context),
        },
        pod: networkModeSettings(owner, own),
        isJoined: owner !== undefined,
        publicName: objectNames.take(`${one.label.slice(0, 56)}-public`, `ports of ${one.label}`),
        reach: reachOf(own),
        separatedFrom: own ? others.filter(isApart).map(({ label }) => label) : [],
      };
      return [one.name, network];
    }),
  );
}

/** The fields of the pod that come from `hostname` and `extra_hosts`. */
export function hostNameSettings(service: Fields): PodSettings {
  const hostname = service.text("hostname");
  const hostAliases = extraHosts(service)
    .filter(({ ip }) => ip !== GATEWAY)
    .map(({ ip, name }) => ({ ip, hostnames: [name.toLowerCase()] }));
  return {
    ...(hostname ? { hostname: dnsLabel(hostname) } : {}),
    ...(hostAliases.length > 0 ? { hostAliases } : {}),
  };
}

/** The fields of the pod that come from `network_mode`. */
function networkModeSettings(
  owner: Service | undefined,
  networks: readonly NetworkMembership[] | undefined,
): PodSettings {
  if (!networks) return { hostNetwork: true, dnsPolicy: "ClusterFirstWithHostNet" };
  if (!owner) return {};
  const { hostAliases } = hostNameSettings(owner.service);
  const labelSelector = { matchLabels: { app: owner.label } };
  const sameNode = { labelSelector, topologyKey: "kubernetes.io/hostname" };
  return {
    ...(hostAliases ? { hostAliases } : {}),
    affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [sameNode] } },
  };
}

/**
 * A service that joins another service's network resolves the same peers, but has no names of its
 * own.
 */
function joinedNetworkAnnotations(
  { service }: Service,
  owner: Service,
  networks: readonly NetworkMembership[] | undefined,
): Readonly<Record<string, string>> {
  if (!networks) return {};
  const { remarks } = service;
  const apart = `other clusters give it a network of its own, without the localhost and routes of ${owner.name}`;
  remarks.addPortabilityNote(service.at("network_mode"), apart);
  for (const key of ["ports", "hostname", "links"].filter((one) => service.tree(one) !== undefined))
    remarks.addWarning(
      service.at(key),
      `has no effect in the network of ${owner.name}: set it there`,
    );
  const gateways = extraHosts(owner.service).filter(({ ip }) => ip === GATEWAY);
  const texts = {
    [LINKS]: linksText(linksOf(owner.service)),
    [HOST_GATEWAY]: gateways.map(({ name }) => name).join(","),
  };
  return {
    [NAMES]: namesText(new Map(networks.map(({ name }) => [name, []]))),
    ...Object.fromEntries(Object.entries(texts).filter(([, text]) => text !== "")),
  };
}

function reachOf(networks: readonly NetworkMembership[] | undefined): WorkloadNetwork["reach"] {
  if (networks?.length === 0) return "nothing";
  return networks?.every(({ isInternal }) => isInternal) ? "namespace" : "everything";
}

function annotationsOf(
  named: Service,
  networks: readonly NetworkMembership[] | undefined,
  { project, remarks }: ComposeContext,
): Readonly<Record<string, string>> {
  const { name, label, service } = named;
  const hostname = service.text("hostname") ?? "";
  if (hostname !== "" && (!networks || !isHostname(hostname))) {
    const why = networks ? `${hostname} is not a valid host name` : "is that of the machine";
    remarks.addWarning(service.at("hostname"), why);
  }
  const container = service.text("container_name") || `${project.name}-${name}${REPLICA_SUFFIX}`;
  const names = new Map(
    networks?.map(({ name: network, settings }) => {
      const first = settings?.flag("use_service_name_alias") === false ? [] : [name];
      const all = new Set([...first, container, ...(settings?.texts("aliases") ?? [])]);
      return [network, [...all].filter((one) => checkDnsName(one, service))];
    }),
  );
  const gateways = extraHosts(service).filter(({ ip }) => ip === GATEWAY);
  const texts = {
    [NAMES]: namesText(names),
    [LINKS]: networks ? linksText(linksOf(service)) : "",
    [HOSTNAME]: networks && isHostname(hostname) ? hostname : "",
    [HOST_GATEWAY]: gateways.map((entry) => entry.name).join(","),
  };
  const own = [...names.values()].flat().filter((one) => !one.endsWith(REPLICA_SUFFIX));
  if (names.size > 0 && !own.includes(name) && isPeerName(name))
    remarks.addWarning(
      service.at("networks"),
      `use_service_name_alias is false in all of them, but ${label} still resolves: it names a Service`,
    );
  const lost = [
    ...new Set([...own, ...linksOf(service).keys(), ...gateways.map((one) => one.name)]),
  ].filter((one) => one.toLowerCase() !== label);
  if (lost.length > 0)
    remarks.addPortabilityNote(
      service.path,
      `other clusters resolve only ${label}, not ${lost.join(", ")}`,
    );
  // An empty list of networks is kept: it means that the pod has no peers.
  const entries = Object.entries(texts).filter(
    ([key, text]) => text || (key === NAMES && networks),
  );
  for (const [key, text] of entries) {
    const error = namesAnnotationError(key, text);
    if (error !== undefined) throw new ImportError(`${service.path} ${error}`);
  }
  return Object.fromEntries(entries);
}

/** Whether the name is usable. Adds a remark if the name is not valid in DNS. */
function checkDnsName(name: string, service: Fields): boolean {
  const plain = name.endsWith(REPLICA_SUFFIX) ? name.slice(0, -REPLICA_SUFFIX.length) : name;
  if (isPeerName(plain)) return true;
  // Docker cannot resolve the generated name either, if it is too long.
  if (plain !== name) return false;
  const text = `${JSON.stringify(name)} does not resolve: expected ${PEER_NAME_FORM}`;
  service.remarks.addWarning(service.path, text);
  return false;
}

/** Services by alias. */
function linksOf(service: Fields): ReadonlyMap<string, string> {
  return new Map(
    service.texts("links").flatMap((link) => {
      const [name = "", alias = name] = link.split(":");
      const isNeeded = alias !== name && checkDnsName(alias, service) && isPeerName(name);
      return isNeeded ? [[alias, name]] : [];
    }),
  );
}

function extraHosts(service: Fields): readonly { readonly name: string; readonly ip: string }[] {
  const hosts = service.fields("extra_hosts");
  return hosts.keys.flatMap((name) => {
    const addresses = isSourceList(hosts.tree(name)) ? hosts.texts(name) : [hosts.text(name) ?? ""];
    return addresses.flatMap((address) => {
      const ip = address.replaceAll(/^\[|\]$/g, "");
      if (ip !== GATEWAY && !parseIp(ip))
        throw unexpectedValueError(hosts.at(name), ip, "an IP address");
      if (ip === GATEWAY ? isPeerName(name) : HOST_ALIAS.test(name)) return [{ name, ip }];
      hosts.remarks.addWarning(hosts.at(name), "is not a host name that Kubernetes accepts");
      return [];
    });
  });
}

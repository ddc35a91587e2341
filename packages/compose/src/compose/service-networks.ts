/** Finds the networks of a project's services, and the services that cannot reach each other. Pure. */
import { isPeerName, PEER_NAME_FORM } from "@sagong/addons/annotations";
import { crc32c, encodeUtf8 } from "@sagong/base";
import { Fields, unexpectedValueError } from "../source/fields.ts";
import type { ComposeContext } from "./compose-context.ts";
import type { Service } from "./shared-network.ts";

export interface Network {
  /** The name that Docker gives it, such as `shop_default`. */
  readonly name: string;
  readonly isInternal: boolean;
}

export interface NetworkMembership extends Network {
  /** The service's settings for this network. Undefined with `network_mode`. */
  readonly settings?: Fields;
}

const NO_FIXED_ADDRESSES = "is ignored: use the name of the service";
const NETWORK_FIELDS: Readonly<Record<string, string>> = {
  driver_opts: "has no equivalent: all pods are in the cluster's network",
  enable_ipv6: "has no effect: the names of services lead to IPv4 addresses",
  labels: "are ignored: a network is not an object of the cluster",
  ipam: "has no effect: the cluster chooses the addresses",
};
const MEMBERSHIP_FIELDS: Readonly<Record<string, string>> = {
  driver_opts: "has no equivalent: all pods are in the cluster's network",
  gw_priority: "has no effect: a pod has one interface",
  interface_name: "has no effect: a pod has one interface, eth0",
  ipv4_address: NO_FIXED_ADDRESSES,
  ipv6_address: NO_FIXED_ADDRESSES,
  link_local_ips: NO_FIXED_ADDRESSES,
  mac_address: "is ignored: the network chooses it",
};

/** The networks of each service, by its name. Undefined for a service in the machine's network. */
export function networksOf(
  services: readonly Service[],
  owners: ReadonlyMap<Service, Service>,
  context: ComposeContext,
): ReadonlyMap<string, readonly NetworkMembership[] | undefined> {
  const find = ({ service }: Service): readonly NetworkMembership[] | undefined => {
    const mode = service.text("network_mode") ?? "";
    if (mode === "host") return undefined;
    if (mode === "none") return [];
    if (mode === "bridge") return [{ name: mode, isInternal: false }];
    if (mode === "" || mode === "default") return ownNetworks(service, context);
    const text = `${mode} is not part of the project: the service runs in the default network`;
    service.remarks.addWarning(service.at("network_mode"), text);
    return [readNetwork("default", context)];
  };
  return new Map(services.map((one) => [one.name, find(owners.get(one) ?? one)]));
}

/** Networks with a higher priority come first. */
function ownNetworks(service: Fields, context: ComposeContext): readonly NetworkMembership[] {
  const networks = service.fields("networks");
  const priorityOf = (key: string): number => networks.fields(key).number("priority") ?? 0;
  const keys = networks.keys.length === 0 ? ["default"] : networks.keys.toSorted();
  return keys
    .toSorted((one, other) => priorityOf(other) - priorityOf(one))
    .map((key) => {
      const settings = networks.fields(key);
      settings.markRead("aliases", "priority", "use_service_name_alias");
      settings.reportUnreadFields(MEMBERSHIP_FIELDS);
      return { ...readNetwork(key, context), settings };
    });
}

function readNetwork(key: string, { project, remarks, live }: ComposeContext): Network {
  const network = new Fields(project.networks, "networks", remarks).fields(key);
  const isOldForm = typeof network.tree("external") === "object";
  const isExternal = isOldForm || network.flag("external") === true;
  const given = isOldForm ? network.fields("external").text("name") : undefined;
  const name = shortName(
    network.text("name") || given || (isExternal ? key : `${project.name}_${key}`),
  );
  if (!isPeerName(name)) throw unexpectedValueError(network.at("name"), name, PEER_NAME_FORM);
  if (isExternal) {
    const text = "connects only services in the same namespace: other names do not resolve";
    if (live) remarks.addWarning(network.at("external"), text);
    else remarks.addNote(network.at("external"), text);
  }
  const driver = network.text("driver") ?? "";
  if (!/^(?:|bridge|overlay)$/.test(driver))
    remarks.addWarning(
      network.at("driver"),
      `${driver} is not used: all pods are in the cluster's network`,
    );
  if (network.flag("enable_ipv4") === false)
    remarks.addWarning(network.at("enable_ipv4"), "has no effect: pods have IPv4 addresses");
  const isInternal = network.flag("internal") === true;
  // Every pod can join a network.
  network.markRead("attachable");
  if (isOldForm) network.fields("external").reportUnreadFields();
  network.reportUnreadFields(NETWORK_FIELDS);
  return { name, isInternal };
}

/**
 * Number of characters kept from a name before the checksum is appended. The result fits into a DNS
 * label.
 */
const KEPT_LENGTH = 54;

/** Docker accepts longer network names than our DNS does. */
function shortName(name: string): string {
  if (isPeerName(name)) return name;
  return `${name.slice(0, KEPT_LENGTH)}-${crc32c(encodeUtf8(name)).toString(16)}`;
}

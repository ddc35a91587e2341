/**
 * Converts `network_mode: service:NAME`, which runs a service in another service's network. Pure.
 */
import { JOIN_NETWORK, OFFER_NETWORK } from "@sagong/api/extensions";
import { crc32c, encodeUtf8 } from "@sagong/base";
import type { ComposeContext, NamedService } from "./compose-context.ts";

export type Service = Pick<NamedService, "name" | "label" | "service">;

/**
 * Maps each service that joins a network to the service that owns it. Follows chains of such
 * references.
 */
export function networkOwners(services: readonly Service[]): ReadonlyMap<Service, Service> {
  const next = ({ service }: Service): Service | undefined => {
    const mode = service.text("network_mode");
    if (!/^(?:service|container):./.test(mode ?? "")) return undefined;
    return services.find(
      (other) =>
        mode === `service:${other.name}` ||
        mode === `container:${other.service.text("container_name") ?? ""}`,
    );
  };
  const owners = new Map<Service, Service>();
  for (const start of services) {
    const chain = [start];
    let one = next(start);
    for (; one && !chain.includes(one); one = next(one)) chain.push(one);
    // A cycle has no owner.
    if (!one && chain.length > 1) owners.set(start, chain.at(-1) ?? start);
  }
  return owners;
}

/**
 * The network's name contains a checksum of the owner's settings. Changing the settings therefore
 * also replaces the services that joined. They would otherwise stay in the old pod's network.
 */
export function sharingAnnotations(
  one: Service,
  owners: ReadonlyMap<Service, Service>,
  { project }: ComposeContext,
): Readonly<Record<string, string>> {
  const owner = owners.get(one) ?? [...owners.values()].find((other) => other === one);
  if (!owner || owner.service.text("network_mode") === "host") return {};
  const checksum = crc32c(encodeUtf8(JSON.stringify(project.services[owner.name])));
  return {
    [owner === one ? OFFER_NETWORK : JOIN_NETWORK]: `${owner.label}.${checksum.toString(16)}`,
  };
}

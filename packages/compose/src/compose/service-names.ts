/** Converts the names and networks of a service. */
import { Fields } from "../source/fields.js";
import type { ComposeContext, NamedService } from "./compose-context.js";

/** Additional names under which Docker's DNS resolves the service. */
export function otherNamesOf({ name, service }: NamedService): readonly string[] {
  const networks = service.fields("networks");
  const aliases = networks.keys.flatMap((network) => networks.fields(network).texts("aliases"));
  const container = service.text("container_name");
  return [...new Set([...aliases, ...(container === undefined ? [] : [container])])].filter(
    (other) => other !== name,
  );
}

/**
 * Adds a remark about separate networks: in Kubernetes, all pods of a namespace can reach each
 * other.
 */
export function remarkOnNetworks(
  services: readonly Fields[],
  { project, remarks }: ComposeContext,
): void {
  const used = new Set(
    services.map((service) => {
      const names = service.fields("networks").keys.toSorted();
      return names.length === 0 ? "default" : names.join(" ");
    }),
  );
  const networks = new Fields(project.networks, "networks", remarks);
  const isInternal = networks.keys.some((name) => networks.fields(name).flag("internal"));
  if (used.size > 1 || isInternal) {
    remarks.lose(
      "networks",
      "separate services in Compose; in Kubernetes, all pods reach each other unless a NetworkPolicy forbids it",
    );
  }
}

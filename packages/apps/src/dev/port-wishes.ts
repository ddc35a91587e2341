/** Lists the ports of each service that should answer at localhost. Pure. */
import type { KubeObject } from "@sagong/api";
import type { Container, PodTemplateSpec, Service } from "@sagong/api/gen/core-v1";
import { matchesLabels } from "@sagong/api/selectors";
import type { Workload } from "@sagong/compose";
import type { DevProject } from "../project/load-project.ts";
import type { PortRequest } from "./published-ports.ts";

/** Ports by the name of the workload. */
export type PortWishes = ReadonlyMap<string, readonly PortRequest[]>;

/**
 * A compose file lists the host ports. For other projects, the ports are taken from the Services.
 */
export function requestedPorts({
  workloads,
  manifests,
}: Pick<DevProject, "workloads" | "manifests">): PortWishes {
  if (workloads.length > 0) {
    return new Map(workloads.map((workload) => [workload.name, composePortRequests(workload)]));
  }
  const objects = manifests.map(({ object }) => object);
  const services = objects.filter((object): object is Service => object.kind === "Service");
  return new Map(
    objects.flatMap((object) => {
      const template = templateOf(object);
      if (!template) return [];
      const own = services.filter((service) => serviceSelectsPod(service, object, template));
      return [
        [
          object.metadata.name ?? "",
          own.flatMap((service) => servicePortRequests(service, template)),
        ],
      ];
    }),
  );
}

function templateOf(object: KubeObject): PodTemplateSpec | undefined {
  if (object.kind === "Pod") return object;
  const { template } = (object as { spec?: { template?: PodTemplateSpec } }).spec ?? {}; // Only workloads have one.
  return template;
}

function composePortRequests({ ports, network }: Workload): readonly PortRequest[] {
  return ports.flatMap(({ number, published, protocol, isPublic }) => {
    if (!published || protocol === "SCTP") return [];
    const udp =
      protocol === "UDP" ? { service: isPublic ? network?.publicName : undefined } : undefined;
    return [{ port: number, number: published.number, address: published.address, udp }];
  });
}

function serviceSelectsPod(
  { metadata, spec }: Service,
  owner: KubeObject,
  pod: PodTemplateSpec,
): boolean {
  if (!spec?.selector || metadata.namespace !== owner.metadata.namespace) return false;
  return matchesLabels({ matchLabels: spec.selector }, pod.metadata?.labels ?? {});
}

function servicePortRequests(
  { spec }: Service,
  { spec: pod }: PodTemplateSpec,
): readonly PortRequest[] {
  // Services of other types serve only other pods, so it is fine if their ports are in use on this
  // machine.
  const isPublic = spec?.type === "LoadBalancer" || spec?.type === "NodePort";
  return (spec?.ports ?? []).flatMap(({ port, targetPort = port, protocol = "TCP" }) => {
    const target =
      typeof targetPort === "number" ? targetPort : namedPort(targetPort, pod?.containers ?? []);
    if (protocol !== "TCP" || target === undefined) return [];
    return [{ port: target, number: isPublic ? port : undefined }];
  });
}

function namedPort(name: string, containers: readonly Container[]): number | undefined {
  const ports = containers.flatMap((container) => container.ports ?? []);
  return ports.find((port) => port.name === name)?.containerPort;
}

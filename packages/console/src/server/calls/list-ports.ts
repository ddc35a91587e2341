import type { KubeObject } from "@sagong/api";
import type { PodSpec, Service } from "@sagong/api/gen/core-v1";
import { isRecord } from "@sagong/base";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { OfferedPort, PortSelection } from "../../protocol/ports.ts";
import type { ClusterAccess } from "../cluster-access.ts";

/**
 * Lists the TCP ports declared by a service, a pod or a workload's template, plus any other ports
 * that are already forwarded.
 */
export async function listPorts(
  place: ObjectLocation,
  cluster: ClusterAccess,
): Promise<readonly OfferedPort[]> {
  const { resource, key } = await cluster.locate(place);
  const object = await cluster.session.calls.get(resource, key);
  const ports = object.kind === "Service" ? servicePorts(object as Service) : podPorts(object);
  const open = new Map(cluster.forwards.of(place).map((one) => [one.port, one]));
  const named = ports
    .filter(({ protocol = "TCP" }) => protocol === "TCP")
    .map(({ port, name }) => ({ ...open.get(port), port, name }));
  const others = [...open.values()].filter(({ port }) => !named.some((one) => one.port === port));
  return [...named, ...others];
}

export async function forwardPort(
  choice: PortSelection,
  cluster: ClusterAccess,
): Promise<{ readonly address: string }> {
  return { address: await cluster.forwards.open(choice, cluster) };
}

export async function closePort(
  choice: PortSelection,
  { forwards }: ClusterAccess,
): Promise<object> {
  forwards.stop(choice);
  return {};
}

interface NamedPort {
  readonly port: number;
  readonly name?: string | undefined;
  readonly protocol?: string | undefined;
}

function servicePorts({ spec }: Service): readonly NamedPort[] {
  return spec?.ports ?? [];
}

function podPorts(object: KubeObject): readonly NamedPort[] {
  const spec = isRecord(object) ? object["spec"] : undefined;
  const template = isRecord(spec) ? spec["template"] : undefined;
  const pod = (isRecord(template) ? template["spec"] : spec) as PodSpec | undefined; // The object's kind determines the type.
  return (pod?.containers ?? [])
    .flatMap(({ ports = [] }) => ports)
    .map(({ containerPort, name, protocol }) => ({ port: containerPort, name, protocol }));
}

/** Addresses at which this machine reaches a pod, or the pods of a service. Pure. */
import type { Endpoints, Pod, Service } from "@sagong/api/gen/core-v1";
import { hostAndPort } from "@sagong/base";
import { ObjectError } from "@sagong/client/objects";

/** Port name or number. Default: the first port. */
export type PortChoice = string | number | undefined;

/** `host:port` of a pod. Throws `ObjectError` if it has no such port. */
export function podAddress({ metadata, spec, status }: Pod, choice: PortChoice): string {
  const ports = (spec?.containers ?? []).flatMap((container) => container.ports ?? []);
  const port = ports.find(
    ({ name, containerPort }) =>
      choice === undefined || choice === name || choice === containerPort,
  );
  // A container may listen on a port that it does not declare.
  const number = typeof choice === "number" ? choice : port?.containerPort;
  if (number === undefined) throw missingPortError(`pod/${metadata.name}`, choice);
  return hostAndPort(status?.podIP ?? "", number);
}

/** `host:port` of one of the service's pods, at the target port of `choice`. */
export function serviceAddress(
  { metadata, spec }: Service,
  { subsets = [] }: Endpoints,
  choice: PortChoice,
): string {
  const port = (spec?.ports ?? []).find(
    (one) => choice === undefined || choice === one.name || choice === one.port,
  );
  for (const { addresses = [], ports = [] } of port ? subsets : []) {
    const [address] = addresses;
    const target = ports.find(({ name = "" }) => name === (port?.name ?? ""));
    if (address && target) return hostAndPort(address.ip, target.port);
  }
  throw missingPortError(`service/${metadata.name}`, choice);
}

function missingPortError(shown: string, choice: PortChoice): ObjectError {
  return new ObjectError(
    choice === undefined
      ? `${shown} has no port: expected one in its spec, or the option { port }`
      : `${shown} has no port ${choice}`,
  );
}

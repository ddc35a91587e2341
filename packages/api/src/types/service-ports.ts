/** Resolves the ports of a Service to ports of its pods. */
import type { Container, Pod, Service } from "../gen/core-v1.ts";
import type { EndpointSlice } from "../gen/discovery-v1.ts";

/** Returns the ports for an endpoint slice, using `pod` as a representative of the slice's pods. */
export function portsOf(
  service: Service,
  pod: Pod | undefined,
): NonNullable<EndpointSlice["ports"]> {
  return (service.spec?.ports ?? []).flatMap(
    ({ name = "", protocol = "TCP", port, targetPort = port, appProtocol }) => {
      const number =
        typeof targetPort === "number"
          ? targetPort
          : namedPort(pod, { name: targetPort, protocol });
      return number === undefined
        ? []
        : [{ name, protocol, port: number, ...(appProtocol === undefined ? {} : { appProtocol }) }];
    },
  );
}

function namedPort(
  pod: Pod | undefined,
  wanted: { readonly name: string; readonly protocol: string },
): number | undefined {
  for (const { ports = [] } of servingContainers(pod)) {
    const found = ports.find(
      ({ name, protocol = "TCP" }) => name === wanted.name && protocol === wanted.protocol,
    );
    if (found) return found.containerPort;
  }
  return undefined;
}

/** Sidecars can serve requests too. */
function servingContainers(pod: Pod | undefined): readonly Container[] {
  const { containers = [], initContainers = [] } = pod?.spec ?? {};
  return [...containers, ...initContainers.filter((one) => one.restartPolicy === "Always")];
}

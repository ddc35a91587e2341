import { expect, it } from "vitest";
import { pluralOf } from "./plural-of.ts";

it.each([
  ["Pod", "Pods"],
  ["NetworkPolicy", "Network policies"],
  ["IngressClass", "Ingress classes"],
  ["Endpoints", "Endpoints"],
  ["PodMetrics", "Pod metrics"],
  ["CSIDriver", "CSI drivers"],
  ["CSIStorageCapacity", "CSI storage capacities"],
  ["IPAddress", "IP addresses"],
  ["APIService", "API services"],
  ["HTTPRoute", "HTTP routes"],
  ["ServiceCIDR", "Service CIDRs"],
  ["CiliumBGPPeerConfig", "Cilium BGP peer configs"],
  ["OAuth2Client", "OAuth2 clients"],
])("pluralOf() writes %s as %s", (kind, title) => {
  expect(pluralOf(kind)).toBe(title);
});

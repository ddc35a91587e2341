import { expect, it } from "vitest";
import { userAddressFilter } from "./port-relay.ts";

it("userAddressFilter() accepts the engine's port forwarding, but not pods or other containers", () => {
  const isOfUser = userAddressFilter({
    own: ["172.17.0.2/16", "fe80::1/64"],
    routes: "Iface\tDestination\tGateway\tFlags\neth0\t00000000\t010011AC\t0003\n",
    podIps: "10.244.0.0/16,fd00:244::/48",
  });
  const addresses = ["172.17.0.1", "172.17.0.2", "192.168.65.1", "172.17.0.3", "10.244.0.5", ""];
  expect(addresses.filter(isOfUser)).toEqual(["172.17.0.1", "172.17.0.2", "192.168.65.1"]);
});

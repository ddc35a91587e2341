import { expect, it } from "vitest";
import { serverNetwork } from "./server-network.ts";

it("serverNetwork() refuses an address that the server's endpoints cannot have", () => {
  expect(() => serverNetwork({ bindAddress: "::", advertiseAddress: "fe80::1" })).toThrow(
    "--advertise-address fe80::1 may not be in the link-local range",
  );
});

it("serverNetwork() takes the unspecified address as a request for the default", () => {
  const network = serverNetwork({ bindAddress: "127.0.0.1", advertiseAddress: "0.0.0.0" });
  expect(network).toMatchObject({ advertised: "127.0.0.1", second: undefined });
});

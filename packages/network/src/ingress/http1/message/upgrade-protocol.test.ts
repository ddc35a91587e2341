import { expect, it } from "vitest";
import { chooseUpgrade } from "./upgrade-protocol.ts";

it.each<readonly [string, string | undefined]>([
  ["WebSocket", "websocket"],
  ["tailscale-control-protocol", "tailscale-control-protocol"],
  ["DERP", "DERP"],
  ["SPDY/3.1", "SPDY/3.1"],
  ["h2c, websocket", "websocket"],
  ["websocket, h2c", "websocket"],
  ...["h2c", "H2C", "h2", "h2c-14", "HTTP/2.0", "TLS/1.2, HTTP/1.1", "x h2c", "x;h2c", ""].map(
    (offers) => [offers, undefined] as const,
  ),
])("the offer '%s' is forwarded as %s", (offers, expected) => {
  expect(chooseUpgrade(offers)).toBe(expected);
});

import { ApiError } from "@sagong/api";
import type { TokenRequest } from "@sagong/api/gen/authentication-v1";
import { silentLogger, VirtualClock } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { expect, it } from "vitest";
import { TokenManager } from "./token-manager.ts";

const POD = { metadata: { namespace: "a", name: "web", uid: "1" }, spec: { containers: [] } };

it("TokenManager caches a token for 80 % of its lifetime, and keeps using it if renewal fails", async () => {
  const clock = new VirtualClock();
  let issued = 0;
  let isDown = false;
  const createSubresource: ObjectClient["createSubresource"] = async (
    _resource,
    _key,
    _part,
    body,
  ) => {
    if (isDown) throw new ApiError("ServiceUnavailable", "down");
    return { ...body, status: { token: `t${++issued}`, expirationTimestamp: "" } } as TokenRequest;
  };
  const client = { createSubresource } as ObjectClient; // The only method that is called.
  const tokens = new TokenManager({ client, clock, logger: silentLogger });
  const token = (audience?: string) =>
    tokens.tokenFor(POD, { path: "token", audience, expirationSeconds: 1_000 }, {});
  expect([await token(), await token("vault"), await token()]).toEqual(["t1", "t2", "t1"]);
  clock.advance(799_000);
  expect(await token()).toBe("t1");
  clock.advance(1_000);
  expect(await token()).toBe("t3");
  isDown = true;
  clock.advance(900_000);
  expect(await token()).toBe("t3");
  clock.advance(100_000);
  await expect(token()).rejects.toThrow("down");
});

it.each([
  { behindMs: 500_000, keptMs: 300_000 },
  { behindMs: -500_000, keptMs: 800_000 },
])("TokenManager renews in time if the server's clock is $behindMs ms behind", async (row) => {
  const clock = new VirtualClock();
  let issued = 0;
  const createSubresource = async () => {
    const expirationTimestamp = new Date(clock.wallMs() - row.behindMs + 1_000_000).toISOString();
    return { spec: {}, status: { token: `t${++issued}`, expirationTimestamp } };
  };
  const client = { createSubresource } as unknown as ObjectClient; // The only method that is called.
  const tokens = new TokenManager({ client, clock, logger: silentLogger });
  const token = () => tokens.tokenFor(POD, { path: "token", expirationSeconds: 1_000 }, {});
  await token();
  clock.advance(row.keptMs - 1);
  expect(await token()).toBe("t1");
  clock.advance(1);
  expect(await token()).toBe("t2");
});

import { expect, it } from "vitest";
import { chooseLiveServer } from "./live-server.ts";

const LIVE = ["https://10.0.0.2:6443", "https://[fd00::3]:6443"];

it.each([
  ["keeps a running machine", { server: LIVE[1] }, LIVE[1]],
  ["replaces a machine that is gone", { server: "https://10.0.0.1:6443" }, LIVE[0]],
  ["replaces an IPv6 machine that is gone", { server: "https://[fd00::1]:6443" }, LIVE[0]],
  ["keeps a DNS name", { server: "https://api.example.com:6443" }, "https://api.example.com:6443"],
  [
    "keeps the address of a load balancer",
    { server: "https://10.0.0.9:443", loadBalancer: "10.0.0.9:443" },
    "https://10.0.0.9:443",
  ],
])("chooseLiveServer() %s", (_, { server = "", ...others }, expected) => {
  expect(chooseLiveServer({ server, ...others }, LIVE)).toBe(expected);
});

it("chooseLiveServer() returns the published server if no other server is known", () => {
  expect(chooseLiveServer({ server: "https://10.0.0.1:6443" }, [])).toBe("https://10.0.0.1:6443");
});

import { expect, it } from "vitest";
import { looksLikeHost, parseUrlArgument } from "./url-argument.ts";

it.each([
  ["shop.example.com", true],
  ["shop.example.com/api", true],
  ["db:5432", true],
  ["web", false],
  ["deploymnt/web.v2", false],
  ["deploymnts.apps/web", false],
])("looksLikeHost() of %s is %s", (word, isHost) => {
  expect(looksLikeHost(word, ["", "apps"])).toBe(isHost);
});

it("parseUrlArgument() keeps a default port, and shows neither password nor query", () => {
  expect(parseUrlArgument("https://ann:word@Shop.test:443/a?key=1", "shop")).toMatchObject({
    text: "https://Shop.test:443/a",
    host: "shop.test",
    port: 443,
    query: new Map([["key", "1"]]),
  });
});

it.each(["ftp://shop.test", "http://", "http://shop.test:99999"])(
  "parseUrlArgument() refuses %s",
  (word) => {
    expect(() => parseUrlArgument(word, "shop")).toThrow("expected http");
  },
);

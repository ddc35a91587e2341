import { expect, it } from "vitest";
import { parseResolvConf, resolvConfText } from "./resolv-conf.ts";

it("parses common resolv.conf files, with any line endings", () => {
  const text =
    "# by a network manager\r\nnameserver 192.0.2.1 # first\r\n\tnameserver\t2001:db8::1\r\nsearch old.example\r\nsearch a.example b.example\r\noptions rotate ndots:2";
  expect(parseResolvConf(text)).toEqual({
    servers: ["192.0.2.1", "2001:db8::1"],
    searches: ["a.example", "b.example"],
    options: ["rotate", "ndots:2"],
  });
});

it("writes a file that parses back to the same values and has no empty lines", () => {
  const config = { servers: ["10.96.0.10"], searches: ["svc.cluster.local"], options: ["ndots:5"] };
  expect(resolvConfText(config)).toBe(
    "search svc.cluster.local\nnameserver 10.96.0.10\noptions ndots:5\n",
  );
  expect(parseResolvConf(resolvConfText(config))).toEqual(config);
  expect(resolvConfText({ servers: [], searches: [], options: [] })).toBe("");
});

it("omits the root domain from the search list, and the final dot of other domains", () => {
  expect(parseResolvConf("search .").searches).toEqual([]);
  expect(parseResolvConf("search a.example. .").searches).toEqual(["a.example"]);
});

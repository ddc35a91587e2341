import { expect, it } from "vitest";
import { namesOfHostsFile } from "./outside.ts";

it("namesOfHostsFile() finds names and aliases, but no addresses and no comments", () => {
  const text = "127.0.0.1\tlocalhost\r\n  10.0.0.2 Registry.test reg # old\n# 10.0.0.3 gone\n";
  expect([...namesOfHostsFile(text)]).toEqual(["localhost", "registry.test", "reg"]);
});

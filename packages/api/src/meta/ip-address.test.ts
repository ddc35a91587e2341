import { isIP } from "node:net";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { ipFamilyOf } from "./ip-address.ts";

const FAMILIES = new Map([
  [4, "IPv4"],
  [6, "IPv6"],
]);

it("ipFamilyOf() agrees with node:net", async () => {
  const check = (text: string): void => {
    expect(ipFamilyOf(text)).toBe(FAMILIES.get(isIP(text)));
  };
  const odd = ["", "01.2.3.4", "256.1.1.1", "::", "1::2::3", "::ffff:1.2.3.4", "a:b", ":1", "1:"];
  for (const text of [...odd, "1:2:3:4:5:6:7:8", "1:2:3:4:5:6:7::", "1:2:3:4:5:6:7:8::"])
    check(text);
  await fc.assert(fc.property(fc.oneof(fc.ipV4(), fc.ipV6(), fc.string()), check));
});

import { describe, expect, it } from "vitest";
import { joinComponents, splitComponents } from "./component-arguments.ts";

describe("splitComponents()", () => {
  it.each([[[["dns", "--a=+"]]], [[["dns", "--a"], ["ingress"], ["proxy", "--b", "c"]]]])(
    "recovers the components %j after they were joined",
    (components) => expect(splitComponents(joinComponents(components))).toEqual(components),
  );
});

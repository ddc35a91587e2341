import { expect, it } from "vitest";
import { importInMemory } from "../testing/imported.ts";

const convert = (notify: string, HOOK: string) =>
  importInMemory(`x-notify: ${notify}\nservices: { web: { image: nginx } }`, {
    production: { servers: 1 },
    environment: { HOOK },
  }).objects["Secret/sagong-notify"];

it("x-notify becomes a Secret, unless its URL is empty", () => {
  expect(convert("{ webhook: $HOOK }", "http://a.test")).toHaveProperty(
    "data.webhook",
    btoa("http://a.test"),
  );
  expect(convert("{ webhook: $HOOK }", "")).toBeUndefined();
});

it.each(["$HOOK", "{ url: $HOOK }", "{ webhook: [$HOOK] }", "{ webhook: $HOOK }"])(
  "x-notify: %s is refused without its value",
  (notify) => {
    expect(() => convert(notify, "a.test/hunter2")).toThrow(/^x-notify.webhook is (?!.*hunter2)/);
  },
);

import { expect, it } from "vitest";
import { completeAdvice } from "./complete-advice.ts";
import { namespaceOf } from "./deployed-project.ts";

it.each([
  ["see sagong why pvc/data", {}, "see sagong deploy why pvc/data"],
  [
    "run sagong backup restore data --from 1",
    { environment: "staging" },
    "run sagong backup restore --environment staging data --from 1",
  ],
  [
    "The next sagong deploy or sagong rollback cleans up.",
    { file: ["a b.yaml"] },
    "The next sagong deploy --file 'a b.yaml' or sagong rollback --file 'a b.yaml' cleans up.",
  ],
  [
    "sagong delete job/a -n shop",
    { kubeconfig: "k", projectName: "shop" },
    "sagong delete --kubeconfig k job/a -n shop",
  ],
  ["sagong why a -n shop", { namespace: "shop" }, "sagong deploy why a -n shop"],
  [
    "sagong deploy --secure --environment a",
    { environment: "a" },
    "sagong deploy --secure --environment a",
  ],
  ["sagong why a --at 1h", { kubeconfig: "k" }, "sagong why --kubeconfig k a --at 1h"],
  ["sagong image rm", { kubeconfig: "k" }, "sagong image rm"],
])("completeAdvice() completes %s", (text, flags, expected) => {
  expect(completeAdvice(text, flags)).toBe(expected);
});

it("namespaceOf() accepts an environment beside its own namespace, and beside no other", () => {
  expect(namespaceOf({ namespace: "shop-test", environment: "test" }, "shop")).toBe("shop-test");
  expect(() => namespaceOf({ namespace: "shop", environment: "test" }, "shop")).toThrow("either");
});

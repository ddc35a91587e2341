import { seededRandom } from "@sagong/base";
import { expect, it } from "vitest";
import { evaluate } from "../check/model/evaluate.ts";
import { keyOf, VersionedStore } from "../check/model/versioned-store.ts";
import { stepsOf } from "../check/request-effects.ts";
import { nextUnusualRequest, TO_THE_END, unusualKeys } from "./unusual-request.ts";

it("nextUnusualRequest() makes every unusual kind of request within 300 requests", () => {
  const keys = unusualKeys(17_000);
  const material = { random: seededRandom(1), keys, newValue: () => "v", lease: "7" };
  const store = new VersionedStore(keys);
  const kinds = new Set<string>();
  for (let i = 0; i < 300; i++) {
    const request = nextUnusualRequest(material);
    const { events } = evaluate(store, store.lastRevision, request);
    if (events.length > 0) store.append(events);
    if (request.kind === "txn" && request.success.some(({ kind }) => kind === "txn")) {
      kinds.add("nested");
    }
    for (const step of stepsOf(request)) {
      if (step.key.length === 17_000) kinds.add("long key");
      if (step.kind === "put" || step.rangeEnd === undefined) continue;
      if (step.rangeEnd === TO_THE_END) kinds.add(`open ${step.kind}`);
      else if (step.rangeEnd <= step.key) kinds.add(`empty ${step.kind}`);
    }
    for (const key of keys) {
      const changes = events.filter((event) => keyOf(event) === key);
      const names = changes.map((one) => (one.kind === "put" && one.kv.lease ? "lease" : one.kind));
      if (names.length > 1) kinds.add(names.join(", "));
    }
  }
  expect([...kinds]).toEqual(
    expect.arrayContaining([
      "nested",
      "long key",
      "open range",
      "open delete",
      "empty range",
      "empty delete",
      "delete, put",
      "put, delete",
      "delete, lease",
      "lease, delete",
      "delete, put, delete",
    ]),
  );
});

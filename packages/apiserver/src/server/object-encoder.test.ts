import { CONFIG_MAP } from "@sagong/api/kinds";
import { decodeUtf8 } from "@sagong/base";
import { expect, it } from "vitest";
import { CachedObject } from "../storage/cached-object.ts";
import { JSON_MEDIA } from "./media/json-media.ts";
import { ObjectEncoder } from "./object-encoder.ts";

it("a Table watch computes ages at the time of each event", () => {
  let nowMs = Date.parse("2026-01-01T00:00:00Z");
  const form = new ObjectEncoder({
    kind: CONFIG_MAP,
    accepted: { media: "json", as: "Table", group: "meta.k8s.io", version: "v1" },
    media: JSON_MEDIA,
    table: { includeObject: "None", nowMs: () => nowMs },
  });
  const ageAfter = (seconds: number): unknown => {
    const creationTimestamp = new Date(nowMs).toISOString();
    nowMs += seconds * 1_000;
    const object = { metadata: { name: "a", creationTimestamp } };
    const stored = new CachedObject({ object, version: 1 });
    const parts = form.event({ type: "ADDED", stored }, JSON_MEDIA);
    const event = JSON.parse([...parts].map(decodeUtf8).join("")) as Event; // Created by the code above.
    return event.object.rows[0]?.cells.at(-1);
  };
  expect([ageAfter(1), ageAfter(60), ageAfter(3)]).toEqual(["1s", "60s", "3s"]);
});

interface Event {
  readonly object: { readonly rows: readonly { readonly cells: readonly unknown[] }[] };
}

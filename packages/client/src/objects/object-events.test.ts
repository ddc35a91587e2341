import type { Event } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import type { ApiCalls } from "./api-calls.ts";
import { objectEvents } from "./object-events.ts";

it.each([
  ["Pod", "involvedObject.name=a,involvedObject.uid=1"],
  ["Node", "involvedObject.name=a,involvedObject.kind=Node"],
])("objectEvents() selects the events of a %s by %s", async (kind, selector) => {
  const event: Event = { metadata: {}, involvedObject: {} };
  const list = async (_: unknown, { fieldSelector }: { fieldSelector: string }) => ({
    items: fieldSelector === selector ? [event] : [],
  });
  const calls = { list } as unknown as ApiCalls;
  expect(await objectEvents({ calls }, { kind, metadata: { name: "a", uid: "1" } })).toEqual([
    event,
  ]);
});

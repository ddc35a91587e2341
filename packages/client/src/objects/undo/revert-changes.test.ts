import { CONFIG_MAPS } from "@sagong/api";
import { expect, it } from "vitest";
import { describeChanges } from "../object-history.ts";
import { revertChanges } from "./revert-changes.ts";

const version = (DEBUG?: string) => ({
  metadata: { name: "settings", uid: "1" },
  data: { size: "1", ...(DEBUG && { DEBUG }) },
});

/** Ann changes DEBUG from no to yes. The conflicts are those of the undo of her change. */
function conflictsAfter(...later: (readonly [user: string, value?: string])[]) {
  const written = [["ann", "yes"], ...later].map(([user, value], revision) => ({
    user,
    revision,
    object: version(value),
  }));
  const changes = describeChanges({ first: version("no"), changes: written }).map((one, at) => ({
    ...one,
    resource: CONFIG_MAPS,
    name: "settings",
    before: written[at - 1]?.object ?? version("no"),
  }));
  const [undone, others] = [changes.slice(0, 1), changes.slice(1).toReversed()];
  return revertChanges({ now: written.at(-1)?.object, undone, others }).conflicts;
}

it.each([
  [[["bob", "maybe"]], "bob changed this later: data.DEBUG: yes → maybe"],
  [[["bob"]], "bob changed this later: data.DEBUG: yes (gone)"],
  [
    [
      ["bob", "maybe"],
      ["eve", "never"],
    ],
    "eve changed this later: data.DEBUG: maybe → never",
  ],
] as const)("a conflict quotes what the colleague changed: %j", (later, text) => {
  expect(conflictsAfter(...later)).toEqual([text]);
});

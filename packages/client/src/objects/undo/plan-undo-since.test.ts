import { CONFIG_MAPS } from "@sagong/api";
import { expect, it } from "vitest";
import type { ObjectSession } from "../object-session.ts";
import { planUndoSince } from "./plan-undo-since.ts";

const version = (colour: string) => ({ metadata: { name: "settings" }, data: { colour } });
const anonymous = {
  resource: CONFIG_MAPS,
  name: "settings",
  revision: 7,
  before: version("red"),
  object: version("blue"),
};

function plan(answer: object, except: readonly string[] = []) {
  const session = { calls: { json: async () => answer }, resources: { find: () => CONFIG_MAPS } };
  return planUndoSince(session as unknown as ObjectSession, { since: "10m", except });
}

it("planUndoSince() refuses to skip a change without an author, unless it is left out by name", async () => {
  const answer = { changes: [anonymous] };
  await expect(plan(answer)).rejects.toThrow("add --except configmap/settings");
  expect(await plan(answer, ["configmap/settings"])).toMatchObject({ isPartial: false, notes: [] });
});

it("planUndoSince() refuses a time before the history begins", async () => {
  await expect(plan({ changes: [], gap: "the history begins at noon" })).rejects.toThrow(
    "choose a later time",
  );
});

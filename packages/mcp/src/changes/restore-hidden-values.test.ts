import { expect, it } from "vitest";
import { AnswerMask } from "@sagong/insight/secrets";
import { restoreHiddenValues } from "./restore-hidden-values.ts";

const HIDDEN = "***hidden-7***";
const app = (spec: object) => ({ kind: "App", metadata: { name: "a" }, spec });
const LIVE = app({
  env: [{ name: "TOKEN", value: "one" }],
  args: ["--password", "two"],
  url: "db://a:three@db",
});

it("restoreHiddenValues() finds a variable by its name", () => {
  const edited = (value: string) => app({ env: [{ name: "NEW" }, { name: "TOKEN", value }] });
  expect(restoreHiddenValues(edited(HIDDEN), LIVE, new AnswerMask())).toEqual(edited("one"));
});

it.each([
  { env: [{ name: "OTHER", value: HIDDEN }] },
  { args: ["--name", HIDDEN] },
  { url: `db://a:${HIDDEN}@other` },
  { url: "db:***cut***" },
  { [HIDDEN]: "a" },
])("restoreHiddenValues() refuses %j", (spec) => {
  expect(() => restoreHiddenValues(app(spec), LIVE, new AnswerMask())).toThrow("hidden");
});

import { expect, it } from "vitest";
import { splitVerb } from "./split-verb.ts";

it.each([
  ["Restart web", { verb: "restart", rest: "web" }],
  ["logs of api shop", { verb: "logs", rest: "api shop" }],
  ["logs office", { verb: "logs", rest: "office" }],
  ["logs ", { verb: "logs", rest: "" }],
  ["logs", undefined],
  ["web restart", undefined],
])("splitVerb() reads %j", (text, expected) => {
  expect(splitVerb(text, ["restart", "logs"])).toEqual(expected);
});

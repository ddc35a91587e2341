import { expect, it } from "vitest";
import { formatDetour } from "./port-detour.ts";

const divertOf = (neighbours: readonly string[]): readonly string[] | undefined =>
  /chain divert \{ (.*); \}$/m.exec(formatDetour({ ports: [443], neighbours }))?.[1]?.split("; ");

it("formatDetour() shares connections among the neighbours, and never forwards theirs", () => {
  expect(divertOf(["10.0.0.2", "10.0.0.3"])).toEqual([
    "ip saddr != { 10.0.0.2, 10.0.0.3 } numgen random mod 2 == 0 dnat ip to 10.0.0.2",
    "ip saddr != { 10.0.0.2, 10.0.0.3 } numgen random mod 1 == 0 dnat ip to 10.0.0.3",
    "drop",
  ]);
});

it("formatDetour() lets clients wait without a neighbour that has a valid IPv4 address", () => {
  expect(divertOf(["fd00::2", "10.0.0.2 }; flush ruleset"])).toEqual(["drop"]);
});

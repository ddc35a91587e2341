import { expect, it } from "vitest";
import { findAgreedLeader } from "./agreed-leader.ts";

/** Each member's leader and term, or undefined if it does not answer. Ids count from 0. */
it.each([
  [
    "all agree",
    [
      [1, 2],
      [1, 2],
      [1, 2],
    ],
    1,
  ],
  [
    "an old leader still claims to lead",
    [
      [0, 2],
      [2, 3],
      [2, 3],
    ],
    2,
  ],
  ["the leader does not answer", [undefined, [0, 2], [0, 2]], undefined],
  ["the leader is alone", [[0, 2], undefined, undefined], undefined],
  [
    "an election has begun",
    [
      [0, 2],
      [0, 2],
      [undefined, 3],
    ],
    undefined,
  ],
] as const)("findAgreedLeader() when %s", (_, reports, expected) => {
  const views = reports.map((report, id) => {
    const [leader, term] = report ?? [];
    const known = leader === undefined ? undefined : BigInt(leader);
    return term && { id: BigInt(id), leader: known, term };
  });
  expect(findAgreedLeader(views, 2)).toBe(expected);
});

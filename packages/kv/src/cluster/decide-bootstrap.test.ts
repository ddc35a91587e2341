import { describe, expect, it } from "vitest";
import { type BootstrapAnswer, type BootstrapInput, decideBootstrap } from "./decide-bootstrap.ts";

const silent: BootstrapAnswer = { kind: "silent", why: "refused" };
const fresh: BootstrapAnswer = { kind: "new" };
const begunAnswer = (
  lastIndex: number,
  { term = 1, knowsMember = false } = {},
): BootstrapAnswer => ({
  kind: "begun",
  point: { term, lastTerm: lastIndex === 0 ? 0 : term, lastIndex },
  knowsMember,
});
const NOTHING = { term: 0, lastTerm: 0, lastIndex: 0 };

function decide(answers: readonly BootstrapAnswer[], more: Partial<BootstrapInput> = {}) {
  return decideBootstrap({
    answers: new Map(answers.map((answer, i) => [`m${i + 2}`, answer])),
    mayHaveBegun: false,
    hasWaited: false,
    ...more,
  });
}

/** Gives the same answers in both rounds. */
function decideTwice(answers: readonly BootstrapAnswer[], more: Partial<BootstrapInput> = {}) {
  const first = decide(answers, more);
  if (first.kind !== "ask-again") throw new Error(`the first round ends with ${first.kind}`);
  return decide(answers, { ...more, firstPoint: first.point });
}

describe("decideBootstrap()", () => {
  it("bootstraps a new cluster as soon as all members are up", () => {
    expect(decide([fresh, fresh])).toEqual({ kind: "begin", point: NOTHING });
    expect(decide([fresh, begunAnswer(0, { term: 0 })])).toEqual({ kind: "begin", point: NOTHING });
  });

  it("bootstraps a new cluster with a majority after waiting for the missing members", () => {
    expect(decide([fresh, silent])).toEqual({ kind: "wait", for: "m3 (refused)" });
    expect(decide([fresh, silent], { hasWaited: true }).kind).toBe("begin");
    expect(decide([silent, silent], { hasWaited: true })).toEqual({
      kind: "wait",
      for: "m2 (refused), m3 (refused)",
    });
  });

  it("waits for every other member if the cluster has data", () => {
    const waits = { kind: "wait", for: "m3 (refused)" };
    expect(decide([begunAnswer(7), silent], { hasWaited: true })).toEqual(waits);
    expect(
      decide([begunAnswer(7), silent, begunAnswer(7), begunAnswer(7)], { hasWaited: true }),
    ).toEqual(waits);
  });

  it("lets a late member join at the most advanced log position of its peers", () => {
    expect(decideTwice([begunAnswer(9, { term: 2 }), begunAnswer(8, { term: 3 })])).toEqual({
      kind: "begin",
      point: { term: 3, lastTerm: 3, lastIndex: 8 },
    });
  });

  it("refuses a member that has participated before, even if some peers do not respond", () => {
    expect(decide([begunAnswer(7, { knowsMember: true }), silent])).toEqual({ kind: "refuse" });
  });

  it("lets a former participant rejoin if the operator asks to refill its data", () => {
    const answers = [begunAnswer(7, { knowsMember: true }), begunAnswer(6)];
    expect(decideTwice(answers, { mayHaveBegun: true })).toEqual({
      kind: "begin",
      point: { term: 1, lastTerm: 1, lastIndex: 7 },
    });
  });

  it("asks again after an election, even if no answer has an entry", () => {
    expect(decide([begunAnswer(0), begunAnswer(0)]).kind).toBe("ask-again");
  });

  it("keeps the first round's point if a leader has lost entries since", () => {
    const firstPoint = { term: 1, lastTerm: 1, lastIndex: 7 };
    expect(decide([begunAnswer(6), begunAnswer(6)], { firstPoint })).toEqual({
      kind: "begin",
      point: firstPoint,
    });
    expect(decide([begunAnswer(0), silent], { firstPoint, hasWaited: true }).kind).toBe("wait");
  });

  it("starts at once if the only other member has all committed entries", () => {
    expect(decide([begunAnswer(7, { term: 3 })])).toEqual({
      kind: "begin",
      point: { term: 3, lastTerm: 0, lastIndex: 0 },
    });
    expect(decide([begunAnswer(7, { knowsMember: true })])).toEqual({ kind: "refuse" });
  });

  it("leaves if a peer reports that this member was removed, even if other peers do not respond", () => {
    expect(decide([{ kind: "removed" }, silent])).toEqual({ kind: "leave" });
  });

  it("waits if a majority has no data", () => {
    const answers = [begunAnswer(7, { knowsMember: true }), fresh];
    expect(decide(answers, { mayHaveBegun: true, hasWaited: true })).toEqual({
      kind: "wait",
      for: "the data of 1 more members: only 1 of 3 have theirs",
    });
  });
});

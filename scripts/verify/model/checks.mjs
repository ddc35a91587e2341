// @ts-check
/** The checks of Raft's model, with their bounds. docs/contribute/verification.md explains them. */

/**
 * @typedef {{ terms: number, entries: number, losses: number, damages: number, reads?: 1 }} Bounds
 * @typedef {"holds" | "fails" | "reached"} Outcome
 *
 * @typedef {object} Check
 * @property {string} name
 * @property {Bounds} bounds
 * @property {Outcome} expected
 * @property {string} [without] a guard of the model
 * @property {string} [goal] a goal of the model
 * @property {boolean} [isLarge] whether it has millions of states
 */

const NO_FAULT = { terms: 2, entries: 1, losses: 0, damages: 0 };
const ONE_LOSS = { terms: 2, entries: 2, losses: 1, damages: 0 };
const TWO_LOSSES = { terms: 2, entries: 1, losses: 2, damages: 0 };
const ONE_DAMAGE = { terms: 1, entries: 2, losses: 0, damages: 1 };
const TWO_DAMAGES = { terms: 2, entries: 1, losses: 0, damages: 2 };
/** @satisfies {Record<string, Bounds>} */
const WITH_READS = {
  READS: { terms: 2, entries: 2, losses: 0, damages: 0, reads: 1 },
  READS_TERMS: { terms: 4, entries: 1, losses: 0, damages: 0, reads: 1 },
  READS_LOSS: { terms: 2, entries: 1, losses: 1, damages: 0, reads: 1 },
};
const { READS, READS_TERMS, READS_LOSS } = WITH_READS;

/** The properties hold within the small bounds, so a failure there is due to the removed guard. */
export const SMALL_CHECKS = [
  ...Object.entries({ NO_FAULT, ONE_LOSS, TWO_LOSSES, ONE_DAMAGE, TWO_DAMAGES, ...WITH_READS }).map(
    ([name, bounds]) => withAllGuards(name.toLowerCase().replace("_", "-"), bounds),
  ),
  ...withoutEach(NO_FAULT, ["countOwnDisk", "acknowledgeAfterSync"]),
  ...withoutEach(ONE_LOSS, [
    "askAll",
    "askTwice",
    "keepFirstAnswers",
    "answerWithUnsynced",
    "recordPoint",
    "adoptPointTerm",
    "abstainInPointTerm",
    "voteAfterPoint",
    "campaignAfterPoint",
    "assumeKnownGroup",
  ]),
  ...withoutEach(TWO_LOSSES, ["askMembersWithData", "answerWithPoint", "countOwnVotes"]),
  ...withoutEach(ONE_DAMAGE, ["holdEntries", "reachFloor"]),
  ...withoutEach(TWO_DAMAGES, ["keepLog", "withholdSnapshots", "postponeCompaction"]),
  ...withoutEach(READS, [
    "readAfterOwnCommit",
    "confirmRound",
    "compareRequestTerm",
    "announceSynced",
    "commitSynced",
    "readAnnounced",
  ]),
  ...withoutEach(READS_TERMS, ["commitOwnTerm", "commitInTerm"]),
  ...withoutEach(READS_LOSS, ["renewTokenOnRejoin", "renewTokenOnStart", "holdAnswers"]),
  reaching("readAheadOfLeader", READS),
  reaching("commitWithoutLeader", READS_LOSS),
  reaching("commitBeforeSync", NO_FAULT),
  reaching("leaderLosesCommit", NO_FAULT),
  reaching("finishedRejoin", ONE_LOSS),
  reaching("finishedRepair", ONE_DAMAGE),
];

export const FULL_CHECKS = [
  withAllGuards("full-no-fault", { terms: 4, entries: 3, losses: 0, damages: 0 }),
  withAllGuards("full-one-loss", { terms: 3, entries: 3, losses: 1, damages: 0 }),
  withAllGuards("full-two-losses", { terms: 3, entries: 2, losses: 2, damages: 0 }),
  withAllGuards("full-two-damages", { terms: 2, entries: 2, losses: 0, damages: 2 }),
  withAllGuards("full-loss-and-damage", { terms: 2, entries: 2, losses: 1, damages: 1 }),
  withAllGuards("full-reads", { terms: 3, entries: 2, losses: 0, damages: 0, reads: 1 }),
  withAllGuards("full-reads-two-losses", { terms: 2, entries: 2, losses: 2, damages: 0, reads: 1 }),
  withAllGuards("full-reads-three-terms", {
    terms: 3,
    entries: 1,
    losses: 2,
    damages: 0,
    reads: 1,
  }),
  withAllGuards("full-reads-and-damage", { terms: 2, entries: 1, losses: 1, damages: 1, reads: 1 }),
].map((check) => ({ ...check, isLarge: true }));

/** @param {string} name @param {Bounds} bounds @returns {Check} */
function withAllGuards(name, bounds) {
  return { name, bounds, expected: "holds" };
}

/** @param {Bounds} bounds @param {readonly string[]} guards @returns {Check[]} */
function withoutEach(bounds, guards) {
  return guards.map((without) => ({ name: without, bounds, without, expected: "fails" }));
}

/** @param {string} goal @param {Bounds} bounds @returns {Check} */
function reaching(goal, bounds) {
  return { name: goal, bounds, goal, expected: "reached" };
}

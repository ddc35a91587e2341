/** All guarantees that are checked: their names, as used in a `Violation`, and their descriptions. */
export const GUARANTEES = {
  // Keys and values
  linearizable:
    "All answers are those of one store that did each request at a moment between call and return.",
  "no-acknowledged-write-lost":
    "What was acknowledged is delivered by every watch and held by every member.",
  "history-complete":
    "Of every revision somebody saw what it did: without that there is nothing to judge by.",
  // Watches
  "watch-ordered": "Events come in the order of revisions, and within one of its changes.",
  "watch-unique": "No event comes twice on one watch.",
  "watch-reliable":
    "Between two events of a watch none is left out, and in the end none is missing.",
  "watch-atomic": "Events of one revision come all together.",
  "watch-resumable":
    "A watch from a past revision begins with the first event there, or is refused.",
  "watch-bookmarkable": "A progress notification comes behind every event up to its revision.",
  "watch-start": "Nothing of a revision before the one that was asked for comes.",
  "watch-true": "Every event is one that the store did make, as it was at that revision.",
  "watch-prev-kv": "Who asked gets the pair as it was before the event, unless it is compacted.",
  "watch-filters": "Only events come of keys and kinds that were asked for.",
  "watch-compacted":
    "A watch ends for compaction only where what it needs is compacted, and says at which revision.",
  "watch-fragments": "Fragments come only to who asked, and together make whole revisions.",
  // Leases
  "lease-not-early": "A lease lives for its TTL from its last renewal that was answered.",
  "lease-not-outlived": "No key outlives its lease by more than the bound.",
  "lease-stays-gone": "A lease that was said to be gone takes no key and no renewal.",
  "lease-time-to-live": "TimeToLive reports at most the TTL and what a new leader adds.",
  "lock-exclusive": "A lock on a lease is never held twice within the life of that lease.",
  // The shipped client
  "client-watch-exact": "A watch yields each event once and in order, across failovers.",
  "client-goes-on": "Watches, mirrors and waiters leave a bad member in time, or fail.",
  "client-never-back": "A cache or a mirror never takes a key back to an older state.",
  "client-copy-true": "A mirror equals the store at its revision.",
  "client-says-stale": "A mirror that is out of date says so.",
  "client-comes-back": "Registrations, leaderships and mirrors come back after a loss.",
  "client-lost-in-time": "A holder learns of its loss as soon as it can know.",
  "client-verdict-true": "A write happened or did not happen, as its result or error says.",
  "client-write-ends": "A write to a lost leader ends as soon as the next leader works.",
  "client-no-lost-update": "No update of transact() is lost.",
  // Members
  "members-equal-hash": "Members that are at one revision have one HashKV.",
  "members-equal": "Members that have applied the same index hold the same bytes.",
  "member-monotonic": "A member never answers with an older revision than before.",
  "rebuilt-as-served": "A state that is rebuilt from a disk or a snapshot equals the served one.",
  "failed-write-is-last": "After a write to its log that failed a process writes there no more.",
  "rights-kept": "No request succeeds that the rights committed before it do not allow.",
  "quota-kept": "A member that is larger than its quota takes no writes.",
  "progress-during-faults": "A healthy majority answers within three election timeouts.",
  "one-snapshot-suffices": "After a snapshot, a member catches up from the log of the same leader.",
  "progress-after-heal": "Once faults are over, the store works again within a bounded time.",
  "short-turns": "Large deletions, comparisons and revocations let other work in between.",
  "no-election-without-fault": "Without a fault, the first leader stays, in all conditions.",
  "no-failure-without-fault": "Without a fault, every request is answered, in all conditions.",
  "catch-up-at-link-speed":
    "A member catches up in about the time that its link needs for the data.",
  "short-disk-waits": "Reads of the disk block a serving member for at most 50 ms at a time.",
  "bounded-memory":
    "Beyond its caches, a member keeps at most four times a request's data of what it has read.",
  "no-crash": "No member stops itself but for what was done to its disk.",
  // Raft (figure 3 of the paper)
  "raft-election-safety": "A term has at most one leader.",
  "raft-leader-append-only": "A leader never drops or replaces entries of its log.",
  "raft-log-matching": "Logs that agree on an entry agree on all before it.",
  "raft-leader-completeness": "What was committed is in the logs of all later terms' leaders.",
  "raft-state-machine-safety": "No two members apply different entries at one index.",
  "raft-hard-state":
    "A member's term never falls and its vote in a term never changes, over restarts, too.",
  "raft-commit": "The commit index never falls and never runs ahead of the log.",
  "raft-configuration":
    "Members change one at a time, each change upon the one before, and whoever leads goes by the last one or the one before.",
} as const;

export type Guarantee = keyof typeof GUARANTEES;

/*
 * A model of three store members, for the checker Spin. It covers the places where our Raft leaves
 * the paper: commits before the leader's own sync, rejoining after a lost disk, automatic repair,
 * and reads and commits in one round trip from a follower.
 * `npm run verify -- model` checks it. docs/contribute/verification.md says what is left out.
 *
 * Each `d_step` is indivisible: a condition, then its effects. The checker tries them in every order.
 * The network has no queues. An append stays available, and a member may take it at any time, or never.
 * That covers loss, delay, reordering, duplicates, and messages of a process that has ended.
 */

/* Parameters. `init` reads them from the environment, so that one program runs all checks. */
hidden byte TERMS;   /* The highest term, at most 4. */
hidden byte ENTRIES; /* The length of the longest log, at most 3. */
hidden byte LOSSES;  /* The number of lost disks. */
hidden byte DAMAGES; /* The number of damaged databases. With 0, there are no databases or snapshots. */
hidden byte READS;   /* With 0, there are no reads and no early commits. */
hidden byte WITHOUT; /* A guard to remove, by its position below. The check must then fail. */
hidden byte GOAL;    /* A situation to search for, likewise. The check fails when it is found. */

/* ── Guards and goals ────────────────────────────────────────────────────────────────────────── */

mtype = {
  none,

  /* The leader counts itself only for entries on its disk. packages/raft/src/core/replication.ts */
  countOwnDisk,
  /* A follower acknowledges only entries on its disk. packages/raft/src/core/raw-node.ts */
  acknowledgeAfterSync,

  /* J1: all other members must answer. packages/kv/src/cluster/decide-bootstrap.ts */
  askAll,
  /* J1, B6: they must then answer a second time. packages/kv/src/cluster/decide-bootstrap.ts */
  askTwice,
  /* B6: the point includes the first answers. packages/kv/src/cluster/decide-bootstrap.ts */
  keepFirstAnswers,
  /* B4: a member without data gives no usable answer. packages/kv/src/cluster/decide-bootstrap.ts */
  askMembersWithData,
  /* An answer includes entries that are not synced yet. packages/raft/src/core/raft.ts */
  answerWithUnsynced,
  /* An answer includes the member's own rejoin point. packages/raft/src/core/raft.ts */
  answerWithPoint,
  /* The rejoin point is on disk before the member takes part. packages/kv/src/member/member.ts */
  recordPoint,
  /* J2: the member starts in the highest term of the answers. packages/raft/src/core/raft.ts */
  adoptPointTerm,
  /* J2: the member gives no vote in that term. packages/raft/src/core/raft.ts */
  abstainInPointTerm,
  /* J3: the member gives no vote before its log reaches the point. packages/raft/src/core/raft.ts */
  voteAfterPoint,
  /* J3: the member does not campaign before that, either. packages/raft/src/core/raft.ts */
  campaignAfterPoint,
  /* J4: a candidate counts only answers to its own process. packages/raft/src/core/raft.ts */
  countOwnVotes,

  /* A damaged member keeps its log. packages/kv/src/state/open-state.ts */
  keepLog,
  /* No entry is applied to a damaged database. packages/kv/src/state/resettable-state-machine.ts */
  holdEntries,
  /* F1: the snapshot reaches the held entries. packages/kv/src/state/resettable-state-machine.ts */
  reachFloor,
  /* F2: a damaged member sends no snapshot. packages/kv/src/state/resettable-state-machine.ts */
  withholdSnapshots,
  /* F2: a damaged member does not compact its log. packages/kv/src/state/resettable-state-machine.ts */
  postponeCompaction,

  /* A leader answers reads only after a commit in its term. packages/raft/src/core/leader-reads.ts */
  readAfterOwnCommit,
  /* A second member confirms the leader's own reads. packages/raft/src/core/leader-reads.ts */
  confirmRound,
  /* A request from a later term confirms nothing. packages/raft/src/core/raft.ts */
  compareRequestTerm,

  /* E1: the leader announces only entries on its disk. packages/raft/src/core/early-commits.ts */
  announceSynced,
  /* E2: the follower commits only entries on its disk. packages/raft/src/core/early-commits.ts */
  commitSynced,
  /* E2: the entry is of the leader's term. packages/raft/src/core/early-commits.ts */
  commitOwnTerm,
  /* E2: the follower is still in that term. packages/raft/src/core/early-commits.ts */
  commitInTerm,
  /* E3: an answer to a rejoining member ends the token. packages/raft/src/core/early-commits.ts */
  renewTokenOnRejoin,
  /* E3: a restart does not bring an old token back. packages/raft/src/core/early-commits.ts */
  renewTokenOnStart,
  /* E4: a read index covers all announcements. packages/raft/src/core/leader-reads.ts */
  readAnnounced,
  /* E4: version 0.3.0 gets that index only once it is committed. packages/raft/src/core/leader-reads.ts */
  holdAnswers,

  /*
   * An assumption, which the code cannot enforce: a member that has lost its disk does not mistake
   * its group for a new one. See B1 in packages/kv/src/cluster/decide-bootstrap.ts
   */
  assumeKnownGroup,

  /* Goals */
  commitBeforeSync,   /* Two followers commit an entry that the leader has not synced. */
  leaderLosesCommit,  /* That leader crashes, and its log lacks the committed entry. */
  finishedRejoin,     /* A member that lost a committed entry has it again, and is elected. */
  finishedRepair,     /* A damaged member applies a peer's snapshot and then a held entry. */
  readAheadOfLeader,  /* A follower's read must see an entry that the leader has not committed. */
  commitWithoutLeader /* A follower commits an entry after its leader has lost its disk. */
};

/* Spin numbers these names from the last to the first. */
#define ON(guard)     (WITHOUT != none - guard)
#define IS_GOAL(goal) (GOAL == none - goal)

/* ── Logs ────────────────────────────────────────────────────────────────────────────────────── */

/*
 * A log is a number with three bits per entry, which hold the entry's term. Entry 1 has the lowest
 * bits. Index and term identify an entry, because a term has one leader.
 */
#define LENGTH(log)       ((log > 0) + (log > 7) + (log > 63))
#define PREFIX(log, n)    ((log) & ((1 << 3 * (n)) - 1))
#define TERM_AT(log, i)   ((((log) << 3) >> 3 * (i)) & 7)
#define LAST_TERM(log)    TERM_AT(log, LENGTH(log))
#define APPEND(log, term) (log | (term) << 3 * LENGTH(log))
#define STARTS_WITH(log, start) (PREFIX(log, LENGTH(start)) == start)
/* The end of a log as one number. A larger position is more up to date (§5.4.1). */
#define POSITION(log)     (4 * LAST_TERM(log) + LENGTH(log))
#define MIN(a, b)         ((a) < (b) -> (a) : (b))
#define MAX(a, b)         ((a) > (b) -> (a) : (b))
/* The content of a damaged database: an entry of a term that never exists. */
#define GARBAGE 7

/* ── State ───────────────────────────────────────────────────────────────────────────────────── */

#define FOLLOWER  0
#define LEADER    1
#define ASKING    2 /* The member has lost its disk, and takes no part yet. */

typedef Member {
  unsigned role : 2;
  unsigned term : 3;     /* While asking: the highest term of the answers. */
  unsigned hasVoted : 1;
  unsigned log : 9;      /* In memory. Compacted entries stay here, for the properties. */
  unsigned stable : 2;   /* The last index on disk. */
  unsigned answered : 3; /* While asking: one bit for each member that has answered. */
  unsigned isSecondRound : 1;
  unsigned point : 5;    /* The position of the rejoin point. */
  unsigned compacted : 2;
  unsigned handed : 2;   /* The last index that Raft has handed to the state machine. */
  unsigned database : 9; /* The entries that were applied, as a log. */
  unsigned isHeld : 1;   /* The database is damaged, and entries wait. */
  unsigned floor : 2;    /* The index before the first waiting entry. */
  unsigned commit : 2;   /* For a leader: its commit index, once that is in its term. */
  unsigned announced : 2; /* For a leader: the highest index that it has announced. */
  unsigned noticeTerm : 3; /* The last announcement that was sent to this member. */
  unsigned noticeIndex : 2;
  unsigned isTokenOld : 1; /* These two are set only without a guard. */
  unsigned needsNoToken : 1;
  byte match[3]          /* For a leader: the acknowledgements that were sent to it. */
};
Member member[3];

/* A request for votes from just before a disk was lost. With countOwnVotes, it can only raise a term. */
typedef FormerRequest {
  byte candidate;
  byte term;
  byte position;
  bool isGranted
};
FormerRequest former;

/* One read at a time is enough, because reads do not affect each other. */
typedef Read {
  unsigned term : 3;    /* The term of the request or round, or 0. */
  unsigned isRound : 1;
  unsigned mustSee : 2
};
Read pending;
/* The highest commit index that any member has had. A read that begins now must see it. */
byte visible;

/* The log that each term's leader has sent. Any prefix of it may arrive as an append. */
short sent[5];
/* The leader of each term, plus 1. */
byte leaderOf[5];
/* The longest log that a leader has committed. Any of its entries may be acknowledged to a client. */
short committed;
byte losses;
byte damages;
/* Numbers that are used within one step. */
hidden byte at;
hidden short prefix;

#define me    member[id]
#define NEXT  ((id + 1) % 3)
#define OTHER ((id + 2) % 3)

/* Members 1 and 2 start alike. The model skips the mirrored runs, in which 2 has a fault first. */
bool hasMember1Failed;
#define MAY_FAIL (id != 2 || hasMember1Failed)

/* ── Properties ──────────────────────────────────────────────────────────────────────────────── */

/* The checker names the violated property by these variables. They are not part of the state. */
hidden byte oneLeaderPerTerm, noWriteLost, sameEntries, noStaleRead, goalIsNotReached;

inline check(property, holds) {
  property = (holds);
  assert(property)
}

inline reach(goal, isReached) {
  check(goalIsNotReached, !IS_GOAL(goal) || !(isReached))
}

/* A leader has all committed entries, unless a later leader has committed them. */
#define LEADS_WITHOUT_WRITE(m) \
  (m.role == LEADER && m.term >= LAST_TERM(committed) && !STARTS_WITH(m.log, committed))
/* A disk has a committed entry in its log, or in an intact database. */
#define STORES(m, i) \
  (i <= m.stable && TERM_AT(m.log, i) == TERM_AT(committed, i) && (i > m.compacted || !m.isHeld))
#define IS_GONE(i) \
  (i <= LENGTH(committed) && !STORES(member[0], i) && !STORES(member[1], i) && !STORES(member[2], i))

/* Two faults can destroy both copies of a write. The group must then stop, and not go on without it. */
#define IS_WRITE_LOST \
  (LEADS_WITHOUT_WRITE(member[0]) || LEADS_WITHOUT_WRITE(member[1]) || LEADS_WITHOUT_WRITE(member[2]) \
   || (losses + damages <= 1 && (IS_GONE(1) || IS_GONE(2) || IS_GONE(3))))

inline checkDatabase() {
  check(sameEntries, me.database == PREFIX(committed, me.handed))
}

/* ── Elections: packages/raft/src/core/raft.ts ───────────────────────────────────────────────── */

inline becomeFollower(m) {
  m.role = FOLLOWER;
  m.commit = 0;
  m.announced = 0;
  m.match[0] = 0;
  m.match[1] = 0;
  m.match[2] = 0
}

inline dropNotice(m) {
  m.noticeTerm = 0;
  m.noticeIndex = 0;
  m.isTokenOld = false;
  m.needsNoToken = false
}

/* Nobody takes appends of a term that all members have left. Forgetting them saves many states. */
#define HAS_LEFT(m, t) (m.term > t || m.role == ASKING)
inline forgetOldTerms() {
  for (at : 1 .. TERMS - 1) {
    if
    :: leaderOf[at] > 0 && HAS_LEFT(member[0], at) && HAS_LEFT(member[1], at) && HAS_LEFT(member[2], at) ->
      sent[at] = 0;
      leaderOf[at] = 1
    :: else
    fi
  }
}

/* One record holds the term, the vote and all unsynced entries (packages/raft/src/core/ready.ts). */
inline enterTerm(m, newTerm) {
  if
  :: newTerm > m.term ->
    becomeFollower(m);
    m.term = newTerm;
    m.hasVoted = false;
    m.stable = LENGTH(m.log);
    if
    :: m.noticeTerm < newTerm && ON(commitInTerm) -> dropNotice(m)
    :: else
    fi
  :: else
  fi
}

#define IS_BEHIND_POINT(m) (POSITION(m.log) < m.point)
#define MAY_CAMPAIGN(t) \
  (t > me.term && t <= TERMS && me.role != ASKING && !(ON(campaignAfterPoint) && IS_BEHIND_POINT(me)))
#define MAY_VOTE(m, t, position) \
  (m.role != ASKING && (t > m.term || (t == m.term && !m.hasVoted)) && position >= POSITION(m.log) \
   && !(ON(voteAfterPoint) && IS_BEHIND_POINT(m)))

inline vote(m, newTerm) {
  enterTerm(m, newTerm);
  m.hasVoted = true
}

inline lead(newTerm) {
  check(oneLeaderPerTerm, leaderOf[newTerm] == 0);
  reach(finishedRejoin, committed > 0 && me.point == POSITION(committed));
  vote(me, newTerm);
  forgetOldTerms();
  me.role = LEADER;
  leaderOf[newTerm] = id + 1;
  sent[newTerm] = me.log
}

/*
 * A campaign, one vote and the victory are one step. A campaign without a vote only raises a term,
 * and a member in an earlier term can do all that it could do in a later one. A candidate whose vote
 * is still in flight looks like a leader that has not sent anything yet.
 */
inline elect(voter, t) {
  d_step {
    MAY_CAMPAIGN(t) && MAY_VOTE(member[voter], t, POSITION(me.log)) ->
    printf("%d wins term %d with the vote of %d\n", id, t, voter);
    vote(member[voter], t);
    lead(t)
  }
}

inline grantFormerRequest() {
  d_step {
    former.term > 0 && former.candidate != id && MAY_VOTE(me, former.term, former.position) ->
    printf("%d votes for the former process of %d in term %d\n", id, former.candidate, former.term);
    vote(me, former.term);
    former.isGranted = true
  }
}

inline countFormerVote() {
  d_step {
    former.isGranted && former.candidate == id && MAY_CAMPAIGN(former.term) ->
    printf("%d wins term %d with the vote for its former process\n", id, former.term);
    lead(former.term)
  }
}

/* ── Replication: packages/raft/src/core/replication.ts and append-entries.ts ────────────────── */

inline commitPrefix() {
  if
  :: !STARTS_WITH(committed, prefix) ->
    printf("  entry %d is committed\n", LENGTH(prefix));
    check(sameEntries, STARTS_WITH(prefix, committed));
    committed = prefix
  :: else
  fi
}

#define ON_MAJORITY(m, own, a, b) MAX(MIN(m.match[a], m.match[b]), MIN(own, MAX(m.match[a], m.match[b])))

/*
 * Leader m commits the highest index that two members have, if that entry is of its term (§5.4.2).
 * Acknowledgements count as soon as they are sent, because an earlier commit only promises more.
 */
inline maybeCommit(m, a, b) {
  at = (ON(countOwnDisk) -> m.stable : LENGTH(m.log));
  at = ON_MAJORITY(m, at, a, b);
  if
  :: TERM_AT(m.log, at) == m.term ->
    prefix = PREFIX(m.log, at);
    commitPrefix();
    reach(commitBeforeSync, m.stable < at)
  :: else
  fi
}

/* The leader sends an entry at once, and syncs it in a later step. A term's empty entry is like any other. */
inline propose() {
  d_step {
    me.role == LEADER && LENGTH(me.log) < ENTRIES ->
    me.log = APPEND(me.log, me.term);
    sent[me.term] = me.log;
    printf("%d sends entry %d\n", id, LENGTH(me.log))
  }
}

inline sync() {
  d_step {
    me.stable < LENGTH(me.log) ->
    me.stable++;
    printf("%d syncs entry %d\n", id, me.stable);
    maybeCommit(me, NEXT, OTHER)
  }
}

/* A follower takes the first entry that it lacks from term t's leader, syncs it, and acknowledges it. */
#define SENDER(t) member[leaderOf[t] - 1]
inline accept(t) {
  d_step {
    t >= me.term && !STARTS_WITH(me.log, sent[t]) && me.role != ASKING && leaderOf[t] != id + 1 ->
    enterTerm(me, t);
    forgetOldTerms();
    at = 1;
    do
    :: TERM_AT(me.log, at) == TERM_AT(sent[t], at) -> at++
    :: else -> break
    od;
    me.log = PREFIX(sent[t], at);
    me.stable = (ON(acknowledgeAfterSync) -> at : at - 1);
    printf("%d acknowledges entry %d to the leader of term %d\n", id, at, t);
    check(sameEntries, at > me.handed);
    if
    :: SENDER(t).role == LEADER && SENDER(t).term == t && TERM_AT(sent[t], at) == t ->
      SENDER(t).match[id] = MAX(SENDER(t).match[id], at);
      maybeCommit(SENDER(t), leaderOf[t] % 3, (leaderOf[t] + 1) % 3)
    :: else
    fi
  }
}

/*
 * The member restarts at once. Its database is only known to be on disk up to the log's start.
 * The step is skipped if the member has nothing to forget. An announcement stays, which allows more
 * than the code does.
 */
inline crash() {
  d_step {
    me.role == LEADER || me.stable < LENGTH(me.log) || me.handed > me.compacted || me.isTokenOld ||
    (me.role != ASKING && me.point > 0 && !ON(recordPoint)) ->
    printf("%d crashes, and keeps %d entries\n", id, me.stable);
    reach(leaderLosesCommit, me.log == committed && me.stable < LENGTH(committed));
    becomeFollower(me);
    me.log = PREFIX(me.log, me.stable);
    me.point = (ON(recordPoint) -> me.point : 0);
    me.isTokenOld = false;
    me.handed = me.compacted;
    if
    :: me.isHeld -> me.floor = me.compacted
    :: else -> me.database = PREFIX(me.database, me.compacted)
    fi
  }
}

/* ── Rejoining: packages/raft/src/core/rejoin-after-disk-loss.ts ─────────────────────────────── */

inline eraseLog() {
  becomeFollower(me);
  me.log = 0;
  me.stable = 0;
  me.compacted = 0;
  me.handed = 0;
  me.floor = 0
}

/* The member's appends, acknowledgements, votes and last vote request may still arrive. */
inline loseDisk() {
  d_step {
    losses < LOSSES && me.role != ASKING && MAY_FAIL ->
    losses++;
    hasMember1Failed = hasMember1Failed || id == 1;
    if
    :: !ON(countOwnVotes) && former.term == 0 && MAY_CAMPAIGN(me.term + 1) ->
      former.candidate = id;
      former.term = me.term + 1;
      former.position = POSITION(me.log)
    :: else
    fi;
    eraseLog();
    dropNotice(me);
    me.role = ASKING;
    me.term = 0;
    me.hasVoted = false;
    me.point = 0;
    me.database = 0;
    me.isHeld = false;
    forgetOldTerms();
    printf("%d loses its disk\n", id)
  }
}

inline rejoin() {
  me.role = FOLLOWER;
  me.answered = 0;
  me.isSecondRound = false;
  me.term = (ON(adoptPointTerm) -> me.term : 0);
  me.hasVoted = me.term > 0 && ON(abstainInPointTerm);
  printf("%d rejoins in term %d, at entry %d of term %d\n", id, me.term, me.point % 4, me.point / 4)
}

/* The peers answer at different times, and go on working in between. */
#define ANSWERED_LOG(m) PREFIX(m.log, (ON(answerWithUnsynced) -> ENTRIES : m.stable))
inline ask(peer) {
  d_step {
    me.role == ASKING && !(me.answered & 1 << peer) &&
    (member[peer].role != ASKING || !ON(askMembersWithData)) ->
    printf("%d gets an answer from %d\n", id, peer);
    me.answered = me.answered | 1 << peer;
    if
    :: !ON(renewTokenOnRejoin) || member[peer].needsNoToken
    :: !ON(renewTokenOnStart) -> member[peer].isTokenOld = true
    :: else -> dropNotice(member[peer])
    fi;
    at = POSITION(ANSWERED_LOG(member[peer]));
    me.point = MAX(me.point, at);
    me.point = MAX(me.point, (ON(answerWithPoint) -> member[peer].point : 0));
    me.term = MAX(me.term, member[peer].term);
    if
    :: me.point == 0 && !ON(assumeKnownGroup) -> rejoin()
    :: me.answered != (1 << NEXT | 1 << OTHER) && ON(askAll)
    :: else ->
      if
      :: me.isSecondRound || !ON(askTwice) -> rejoin()
      :: else ->
        me.answered = 0;
        me.isSecondRound = true;
        me.point = (ON(keepFirstAnswers) -> me.point : 0)
      fi
    fi
  }
}

/* ── Early commits: packages/raft/src/core/early-commits.ts ──────────────────────────────────── */

/* For reads, it matters when the leader learns of a commit. Acknowledgements arrive here, or never. */
inline learnCommit(n) {
  d_step {
    me.role == LEADER && n > me.commit && TERM_AT(me.log, n) == me.term &&
    n <= ON_MAJORITY(me, me.stable, NEXT, OTHER) ->
    printf("%d learns that entry %d is committed\n", id, n);
    me.commit = n;
    me.announced = (me.announced > n -> me.announced : 0);
    visible = MAX(visible, n)
  }
}

/*
 * The leader has the peer's current token, from a proposal or a read. A leader of version 0.3.0
 * never takes this step. A follower of that version takes any read index for a commit index.
 */
#define SYNCED (ON(announceSynced) -> me.stable : LENGTH(me.log))
inline announce(peer) {
  d_step {
    me.role == LEADER && SYNCED > me.commit && member[peer].role != ASKING &&
    member[peer].term <= me.term ->
    printf("%d announces entry %d to %d\n", id, SYNCED, peer);
    me.announced = SYNCED;
    member[peer].noticeTerm = me.term;
    member[peer].noticeIndex = SYNCED;
    member[peer].isTokenOld = false;
    member[peer].needsNoToken = !ON(holdAnswers)
  }
}

/* Without commitSynced, an append that the follower has received is enough. */
#define OWN_LOG (ON(commitSynced) -> me.log : sent[me.noticeTerm])
inline commitEarly(n) {
  d_step {
    n <= me.noticeIndex && n <= LENGTH(OWN_LOG) && !me.isTokenOld && me.term >= me.noticeTerm &&
    (TERM_AT(OWN_LOG, n) == me.noticeTerm || !ON(commitOwnTerm)) ->
    printf("%d commits entry %d early\n", id, n);
    reach(commitWithoutLeader, n > LENGTH(committed) && SENDER(me.term).role == ASKING);
    prefix = PREFIX(OWN_LOG, n);
    commitPrefix();
    visible = MAX(visible, n)
  }
}

/* ── Reads: packages/raft/src/core/leader-reads.ts ───────────────────────────────────────────── */

/*
 * A read begins in the step of its request or round, because an earlier one must see less. A leader's
 * read index only grows, so the model follows only the reads for which it is too low at first.
 */
#define READ_INDEX(m) (ON(readAnnounced) -> MAX(m.commit, m.announced) : m.commit)
#define MAY_ANSWER(m) (m.role == LEADER && (m.commit > 0 || !ON(readAfterOwnCommit)))

inline beginRound() {
  d_step {
    pending.term == 0 && MAY_ANSWER(me) && READ_INDEX(me) < visible ->
    printf("%d begins a round at entry %d\n", id, READ_INDEX(me));
    check(noStaleRead, ON(confirmRound));
    pending.term = me.term;
    pending.isRound = true
  }
}

inline answerHeartbeat() {
  d_step {
    pending.isRound && me.role == FOLLOWER && me.term <= pending.term &&
    SENDER(pending.term).role == LEADER && SENDER(pending.term).term == pending.term ->
    printf("%d confirms the round\n", id);
    check(noStaleRead, false)
  }
}

/* A follower's request is its confirmation. The member may be rejoining. */
inline requestRead(peer) {
  d_step {
    pending.term == 0 && me.role == FOLLOWER && member[peer].role == LEADER &&
    (me.term == member[peer].term || !ON(compareRequestTerm)) ->
    printf("%d asks %d for a read index\n", id, peer);
    reach(readAheadOfLeader, MAY_ANSWER(member[peer]) && member[peer].commit < visible);
    if
    :: READ_INDEX(member[peer]) < visible ->
      pending.term = member[peer].term;
      pending.mustSee = visible
    :: else
    fi
  }
}

inline answerRead() {
  d_step {
    pending.mustSee > 0 && MAY_ANSWER(me) && me.term == pending.term ->
    at = READ_INDEX(me);
    printf("%d answers with entry %d\n", id, at);
    check(noStaleRead, at >= pending.mustSee);
    pending.term = 0;
    pending.mustSee = 0
  }
}

/* ── Databases and repair: packages/kv/src/state/resettable-state-machine.ts ─────────────────── */

/* A member may learn of a commit at any time, if its log has the entry. */
inline apply() {
  d_step {
    me.handed < me.stable && TERM_AT(me.log, me.handed + 1) == TERM_AT(committed, me.handed + 1) ->
    me.handed++;
    printf("%d hands entry %d to its state machine\n", id, me.handed);
    if
    :: me.isHeld && ON(holdEntries)
    :: else ->
      me.database = APPEND(me.database, TERM_AT(me.log, me.handed));
      checkDatabase()
    fi
  }
}

/* A compaction never destroys the last copy of a write, however many faults came before. */
inline compact() {
  d_step {
    me.compacted < me.handed && !(me.isHeld && ON(postponeCompaction)) ->
    me.compacted++;
    printf("%d compacts entry %d\n", id, me.compacted);
    check(noWriteLost, !IS_GONE(me.compacted))
  }
}

/* A running member finds the damage. With a crash after this step, a start finds it. */
inline damage() {
  d_step {
    damages < DAMAGES && me.role != ASKING && !me.isHeld && MAY_FAIL ->
    damages++;
    hasMember1Failed = hasMember1Failed || id == 1;
    me.database = GARBAGE;
    me.isHeld = true;
    me.floor = me.handed;
    if
    :: !ON(keepLog) -> eraseLog()
    :: else
    fi;
    printf("%d finds that its database is damaged\n", id)
  }
}

/* A snapshot may have been opened long ago, so it may end at any index that the peer has applied. */
#define OFFERS(peer, n) \
  (member[peer].role != ASKING && n <= member[peer].handed \
   && !(member[peer].isHeld && ON(withholdSnapshots)))

/* The damaged member waits until its log reaches a peer's snapshot, installs it, and applies the rest. */
inline repair(peer, n) {
  d_step {
    me.isHeld && OFFERS(peer, n) && n <= me.handed && (n >= me.floor || !ON(reachFloor)) ->
    printf("%d is repaired with the snapshot of %d at entry %d\n", id, peer, n);
    me.database = PREFIX(member[peer].database, n) |
      (PREFIX(me.log, me.handed) >> 3 * MAX(n, me.floor)) << 3 * n;
    me.isHeld = false;
    me.floor = 0;
    checkDatabase();
    reach(finishedRepair, 0 < n && n < me.handed)
  }
}

/*
 * Raft's own snapshot replaces the log and the database, and also ends a repair. The member may
 * have reached a later term during the transfer (packages/raft/src/node/snapshot-traffic.ts).
 */
inline installSnapshot(peer, n) {
  d_step {
    n > me.handed && OFFERS(peer, n) && me.role == FOLLOWER &&
    TERM_AT(me.log, n) != TERM_AT(member[peer].log, n) ->
    printf("%d replaces its log with the snapshot of %d at entry %d\n", id, peer, n);
    enterTerm(me, TERM_AT(member[peer].log, n));
    me.log = PREFIX(member[peer].log, n);
    me.database = PREFIX(member[peer].database, n);
    me.stable = n;
    me.compacted = n;
    me.handed = n;
    me.isHeld = false;
    me.floor = 0;
    checkDatabase()
  }
}

/* ── Processes ───────────────────────────────────────────────────────────────────────────────── */

#define FOR_EACH_INDEX(step, first) :: step(first, 1) :: step(first, 2) :: step(first, 3)

proctype Raft(byte id) {
end:
  do
  :: elect(NEXT, 2) :: elect(NEXT, 3) :: elect(NEXT, 4)
  :: elect(OTHER, 2) :: elect(OTHER, 3) :: elect(OTHER, 4)
  :: grantFormerRequest()
  :: countFormerVote()
  :: propose()
  :: sync()
  :: accept(1) :: accept(2) :: accept(3) :: accept(4)
  :: crash()
  :: loseDisk()
  :: ask(NEXT) :: ask(OTHER)
  od
}

proctype Database(byte id) {
end:
  do
  :: apply()
  :: compact()
  :: damage()
  :: repair(NEXT, 0) :: repair(OTHER, 0)
  FOR_EACH_INDEX(repair, NEXT)
  FOR_EACH_INDEX(repair, OTHER)
  FOR_EACH_INDEX(installSnapshot, NEXT)
  FOR_EACH_INDEX(installSnapshot, OTHER)
  od
}

proctype Reads(byte id) {
end:
  do
  :: learnCommit(1) :: learnCommit(2) :: learnCommit(3)
  :: announce(NEXT) :: announce(OTHER)
  :: commitEarly(1) :: commitEarly(2) :: commitEarly(3)
  :: beginRound()
  :: answerHeartbeat()
  :: requestRead(NEXT) :: requestRead(OTHER)
  :: answerRead()
  od
}

/* This process can move in every state in which a write is lost. */
proctype Watch() {
end:
  d_step { IS_WRITE_LOST -> check(noWriteLost, false) }
}

/* Member 0 has just won term 1 with all votes. No disk has an entry yet. */
init {
  atomic {
    c_code {
      TERMS = atoi(getenv("TERMS"));
      ENTRIES = atoi(getenv("ENTRIES"));
      LOSSES = atoi(getenv("LOSSES"));
      DAMAGES = atoi(getenv("DAMAGES"));
      READS = atoi(getenv("READS"));
      WITHOUT = atoi(getenv("WITHOUT"));
      GOAL = atoi(getenv("GOAL"));
    };
    byte id;
    for (id : 0 .. 2) {
      me.term = 1;
      me.hasVoted = true;
      run Raft(id);
      if
      :: DAMAGES > 0 -> run Database(id)
      :: else
      fi;
      if
      :: READS > 0 -> run Reads(id)
      :: else
      fi
    };
    member[0].role = LEADER;
    member[0].log = 1;
    sent[1] = 1;
    leaderOf[1] = 1;
    run Watch()
  }
}

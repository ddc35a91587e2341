/** Reports which machines the control plane waits for while its store has no leader. */
import { type Clock, errorText, type Logger, sleep } from "@sagong/base";
import { ClusterService, type Member } from "@sagong/kv/client";
import type { ClusterLayout } from "../layout/layout.ts";
import { connectStoreAdmin } from "../layout/store-administrator.ts";
import { findReachableMembers } from "./control-plane-admin.ts";

export interface MajorityWatchDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly say: (sentence: string) => void;
  /** Whether systemd runs this machine. */
  readonly isService: boolean;
}

const POLL_MS = 5_000;
const ANSWER_MS = 2_000;

/** Starts watching this machine's store member. Returns the function that stops the watch. */
export function watchQuorum(
  { members: [own], storePkiDir, machine = "" }: ClusterLayout,
  { clock, logger, say, isService }: MajorityWatchDependencies,
): () => Promise<void> {
  const closing = new AbortController();
  const { signal } = closing;
  const store = connectStoreAdmin(own ? [own.secureClientUrl] : [], { storePkiDir, clock });
  /**
   * Undefined if there is a leader, if no other machine is missing, or while this machine is still
   * joining.
   */
  const obstacle = async (): Promise<string | undefined> => {
    const { leader, isLearner } = await store.status({ timeoutMs: ANSWER_MS, signal });
    if (leader !== 0n || isLearner) return undefined;
    const { members } = await store.call(
      ClusterService.methods.memberList,
      { linearizable: false },
      { signal },
    );
    const others = members.filter(({ name }) => name !== machine);
    const answering = await findReachableMembers(others, { storePkiDir, clock });
    const missing = others.filter((member) => !answering.includes(member));
    return missing.length === 0 ? undefined : lostQuorumMessage(members, { missing, isService });
  };
  const watch = async (): Promise<void> => {
    let last: string | undefined;
    let reported: string | undefined;
    while (!signal.aborted) {
      try {
        const now = await obstacle();
        // Two polls must agree, because a busy machine may answer late once.
        if (now === last && now !== reported) {
          say(now ?? "The store has a leader again");
          reported = now;
        }
        last = now;
      } catch (error) {
        // Usually this means that the member is not running. Its supervisor reports that.
        logger.debug("cannot ask the store for its leader", { error: errorText(error) });
      }
      await sleep(clock, POLL_MS, signal);
    }
  };
  const done = watch();
  return async () => {
    closing.abort(new Error("closed"));
    await done;
    await store.close();
  };
}

/** Builds the message for a control plane in which the machines in `missing` do not answer. */
export function lostQuorumMessage(
  members: readonly Pick<Member, "isLearner">[],
  {
    missing,
    isService,
  }: {
    readonly missing: readonly Pick<Member, "name" | "peerUrls">[];
    readonly isService: boolean;
  },
): string {
  const voters = members.filter(({ isLearner }) => !isLearner).length;
  const names = missing
    .map(
      ({ name, peerUrls: [url = ""] }) =>
        `${name} (${URL.canParse(url) ? new URL(url).hostname : url})`,
    )
    .toSorted();
  const advice = isService
    ? "continue with this machine alone: sagong init --service --force-new-cluster"
    : "stop this machine, and repeat its command once with --force-new-cluster";
  return (
    `Waiting for ${names.join(" and ")}: the control plane needs ${Math.floor(voters / 2) + 1} of its ${voters} machines. ` +
    `Start them, or check the network to them. If they are lost for good, ${advice}`
  );
}

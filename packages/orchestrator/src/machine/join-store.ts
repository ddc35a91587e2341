/**
 * Adds this machine's store member to a store that runs on other machines. The member joins as a
 * learner without a vote, receives the data and is then promoted to a voter. Thus an empty member
 * never endangers the majority.
 */
import { delay, errorText } from "@sagong/base";
import { ClusterService, type EtcdClient, isEtcdError, type Member } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";
import { ClusterError } from "../layout/options.ts";
import type { StepDependencies } from "../step-dependencies.ts";

const { memberAdd, memberPromote, memberUpdate } = ClusterService.methods;
const RETRY_MS = 200;
/**
 * Time limit for retrying refused membership changes. The store refuses them until its members have
 * been connected for five seconds, or while another machine is joining.
 */
const RETRY_LIMIT_MS = 60_000;
const REPORT_AFTER_MS = 8_000;
/** Refusals that are worth a retry. */
const GROUP_ERRORS = ["unhealthy", "tooManyLearners", "tooFewStarted", "learnerNotReady"] as const;
const TEMPORARY_ERRORS = [...GROUP_ERRORS, "noLeader", "leaderChanged", "timeout"] as const;

/** Adds the member as a learner, and resolves with its --initial-cluster. Rejects with `ClusterError`. */
export async function addMember(
  client: EtcdClient,
  { name, peerUrl }: { readonly name: string; readonly peerUrl: string },
  dependencies: StepDependencies,
): Promise<string> {
  const { members } = await client.memberList();
  const own = members.find(({ peerUrls }) => peerUrls.includes(peerUrl));
  const known = own ?? members.find((member) => member.name === name);
  // A member without a name was added but never started. This machine left it in an earlier
  // attempt.
  if (known && known.name !== "") {
    throw new ClusterError(
      `Cannot join as ${name}: the store has a member ${known.name} at ${known.peerUrls.join(", ")}; if that machine no longer exists, or has lost its data, run \`sagong node remove ${known.name}\` on another machine, and join again`,
    );
  }
  if (own) return initialCluster(members, { name, peerUrl });
  const added = await retryTransientErrors(
    { action: "join", obstacle: "the store does not accept the new member" },
    () => client.call(memberAdd, { peerUrls: [peerUrl], isLearner: true }),
    dependencies,
  );
  return initialCluster(added.members, { name, peerUrl });
}

/** Resolves when the member is a voter. Rejects with `ClusterError`. */
export async function promoteMember(
  client: EtcdClient,
  peerUrl: string,
  dependencies: StepDependencies,
): Promise<void> {
  await retryTransientErrors(
    { action: "join", obstacle: "the new store member cannot vote yet" },
    async () => {
      const { members } = await client.memberList();
      const own = members.find(({ peerUrls }) => peerUrls.includes(peerUrl));
      if (!own) {
        throw new ClusterError(`The store member at ${peerUrl} was removed`);
      }
      if (!own.isLearner) return;
      await client.call(memberPromote, { id: own.id });
    },
    dependencies,
  );
}

/**
 * Updates a member's peer address in the store. Does nothing if the store has no such member.
 * Rejects with `ClusterError`.
 */
export async function moveMember(
  client: EtcdClient,
  { name, peerUrl }: { readonly name: string; readonly peerUrl: string },
  dependencies: StepDependencies,
): Promise<void> {
  await retryTransientErrors(
    { action: "start", obstacle: `the store does not accept the new address of ${name}` },
    async () => {
      const { members } = await client.memberList();
      const own = members.find((member) => member.name === name);
      if (!own || own.peerUrls.includes(peerUrl)) return;
      await client.call(memberUpdate, { id: own.id, peerUrls: [peerUrl] });
    },
    dependencies,
  );
}

function initialCluster(
  members: readonly Member[],
  { name, peerUrl }: { readonly name: string; readonly peerUrl: string },
): string {
  return members
    .flatMap((member) => {
      const title = member.peerUrls.includes(peerUrl) ? name : member.name;
      return member.peerUrls.map((url) => `${title}=${url}`);
    })
    .join(",");
}

/** Retries `attempt` while the store refuses for a temporary reason. */
async function retryTransientErrors<T>(
  { action, obstacle }: { readonly action: string; readonly obstacle: string },
  attempt: () => Promise<T>,
  { clock, signal, say }: StepDependencies,
): Promise<T> {
  const startMs = clock.monotonicMs();
  let isReported = false;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      signal.throwIfAborted();
      const waitedMs = clock.monotonicMs() - startMs;
      const isTemporary = isEtcdError(error, ...TEMPORARY_ERRORS) || isTransportError(error);
      if (!isTemporary || waitedMs > RETRY_LIMIT_MS) {
        if (error instanceof ClusterError) throw error;
        throw new ClusterError(`Cannot ${action}: ${obstacle}: ${errorText(error)}`, {
          cause: error,
        });
      }
      if (!isReported && waitedMs > REPORT_AFTER_MS) {
        say(`Waiting: ${obstacle} (${errorText(error)})`);
        isReported = true;
      }
    }
    await delay(clock, RETRY_MS, signal);
  }
}

/** A member that stops answers with the same status as a failed connection. */
function isTransportError(error: unknown): boolean {
  if (!(error instanceof RpcError) || isEtcdError(error, "stopped")) return false;
  return error.code === StatusCode.unavailable || error.code === StatusCode.deadlineExceeded;
}

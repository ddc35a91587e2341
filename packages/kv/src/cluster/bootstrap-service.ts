/**
 * The questions that a member without data asks the other members over the peer port.
 * decide-bootstrap.ts evaluates the answers.
 */
import { errorText } from "@sagong/base";
import type { LogPosition } from "@sagong/raft";
import {
  type Channel,
  implement,
  type MethodDescriptor,
  RpcError,
  type ServiceImplementation,
  StatusCode,
} from "@sagong/rpc";
import { BootstrapRequest, BootstrapResponse } from "../gen/store.ts";
import type { BootstrapAnswer } from "./decide-bootstrap.ts";
import { type ClusterIdentity, idText } from "./identity.ts";
import type { MemberHistory } from "./member-history.ts";

const BootstrapService: {
  readonly name: string;
  readonly methods: {
    readonly ask: MethodDescriptor<BootstrapRequest, BootstrapResponse, "unary">;
  };
} = {
  name: "sagong.store.Bootstrap",
  methods: {
    ask: {
      path: "/sagong.store.Bootstrap/Ask",
      kind: "unary",
      request: BootstrapRequest,
      response: BootstrapResponse,
    },
  },
};

/** The state from which a member answers bootstrap questions. */
interface BootstrapState {
  /** Whether this member also has no data and is waiting, like the asking member. */
  readonly isNew: (asking: bigint) => boolean;
  readonly handleRejoin: (memberId: bigint) => LogPosition;
  readonly knowsMember: (memberId: bigint) => boolean;
  /** Whether the member was removed and is no longer needed (membership.ts). */
  readonly mayLeave: (memberId: bigint) => boolean;
  readonly history?: Pick<MemberHistory, "current"> | undefined;
}

export function createBootstrapService(
  { clusterId }: Pick<ClusterIdentity, "clusterId">,
  witness: BootstrapState,
): ServiceImplementation {
  return implement(BootstrapService, {
    ask: (request) => {
      if (request.clusterId !== clusterId) {
        throw new RpcError(
          StatusCode.failedPrecondition,
          `it belongs to cluster ${idText(clusterId)}, not to ${idText(request.clusterId)}`,
        );
      }
      const { memberId } = request;
      if (witness.isNew(memberId)) return BootstrapResponse.create({ isNew: true });
      return {
        isNew: false,
        ...witness.handleRejoin(memberId),
        knowsMember: witness.knowsMember(memberId),
        removed: witness.mayLeave(memberId),
        history: witness.history?.current,
      };
    },
  });
}

/** Never rejects: a member that cannot be asked counts as silent. `channel` leads to its peer port. */
export async function queryBootstrap(
  channel: Channel,
  { clusterId, memberId }: ClusterIdentity,
  options: { readonly timeoutMs: number; readonly signal: AbortSignal },
): Promise<BootstrapAnswer> {
  const { ask } = BootstrapService.methods;
  try {
    const answer = await channel.unary(ask, { clusterId, memberId }, options);
    if (answer.isNew) return { kind: "new" };
    if (answer.removed) return { kind: "removed" };
    const { term, lastTerm, lastIndex, knowsMember, history } = answer;
    return { kind: "begun", point: { term, lastTerm, lastIndex }, knowsMember, history };
  } catch (error) {
    return { kind: "silent", why: errorText(error) };
  }
}

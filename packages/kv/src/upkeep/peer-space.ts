/** The peer service by which members ask each other whether they have space for more writes. */
import { errorText, type Logger } from "@sagong/base";
import { majorityOf } from "@sagong/raft";
import { implement, type MethodDescriptor, type ServiceImplementation } from "@sagong/rpc";
import type { Membership } from "../cluster/membership.ts";
import type { PeerChannels } from "../cluster/peer-channels.ts";
import { SpaceRequest, SpaceResponse } from "../gen/store.ts";
import type { Quota } from "./space-quota.ts";

const SpaceService: {
  readonly name: string;
  readonly methods: { readonly ask: MethodDescriptor<SpaceRequest, SpaceResponse, "unary"> };
} = {
  name: "sagong.store.Space",
  methods: {
    ask: {
      path: "/sagong.store.Space/Ask",
      kind: "unary",
      request: SpaceRequest,
      response: SpaceResponse,
    },
  },
};

export interface PeerSpaceDependencies {
  readonly memberId: bigint;
  readonly membership: Pick<Membership, "confState">;
  readonly channels: Pick<PeerChannels, "to">;
  readonly logger: Logger;
}

const ASK_TIMEOUT_MS = 1_000;

export function createSpaceService(quota: Pick<Quota, "isAlarmed">): ServiceImplementation {
  return implement(SpaceService, { ask: () => ({ hasSpace: !quota.isAlarmed }) });
}

/**
 * Whether enough other voters have space to form a majority. Never rejects. A member counts as full
 * if it does not answer.
 */
export async function majorityHasSpace(asker: PeerSpaceDependencies): Promise<boolean> {
  const { voters } = asker.membership.confState;
  const others = voters.filter((id) => id !== asker.memberId);
  const answers = await Promise.all(others.map((id) => peerHasSpace(id, asker)));
  return answers.filter(Boolean).length >= majorityOf(voters.length);
}

/**
 * Resolves when each other voter has answered a call, has refused it, or has been silent for
 * `timeoutMs`. The question about space serves as a ping, because it is cheap and has no effect.
 */
export async function pingVoters(asker: PeerSpaceDependencies, timeoutMs: number): Promise<void> {
  const others = asker.membership.confState.voters.filter((id) => id !== asker.memberId);
  await Promise.all(others.map((id) => peerHasSpace(id, asker, timeoutMs)));
}

async function peerHasSpace(
  id: bigint,
  { channels, logger }: PeerSpaceDependencies,
  timeoutMs: number = ASK_TIMEOUT_MS,
): Promise<boolean> {
  try {
    const options = { timeoutMs };
    const answer = await channels.to(id)?.unary(SpaceService.methods.ask, {}, options);
    return answer?.hasSpace === true;
  } catch (error) {
    logger.debug("failed to ask a peer for its space", {
      peer: id.toString(16),
      error: errorText(error),
    });
    return false;
  }
}

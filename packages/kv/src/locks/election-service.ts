/** v3electionpb.Election: the first candidate in a queue is the leader and publishes a value. */
import { equalBytes } from "@sagong/base";
import { implement, type ServerCall, type ServiceImplementation } from "@sagong/rpc";
import { leave, type QueueEntry, setValue } from "../client/queue.ts";
import {
  type CampaignRequest,
  CampaignResponse,
  ElectionService,
  LeaderKey,
  type LeaderRequest,
  LeaderResponse,
  type ProclaimRequest,
  ProclaimResponse,
  type ResignRequest,
  ResignResponse,
} from "../gen/election.ts";
import { queueCall, type QueueDependencies, refusal, withoutStatusCodes } from "./queue-calls.ts";

export function createElectionService(around: QueueDependencies): ServiceImplementation {
  const elections = new Elections(around);
  return implement(ElectionService, {
    campaign: (request, call) => withoutStatusCodes(elections.campaign(request, call)),
    proclaim: (request, call) => withoutStatusCodes(elections.proclaim(request, call)),
    leader: (request, call) => withoutStatusCodes(elections.leader(request, call)),
    observe: (request, call) => elections.observe(request, call),
    resign: (request, call) => withoutStatusCodes(elections.resign(request, call)),
  });
}

const NOT_LEADER = "election: not leader";

class Elections {
  readonly #dependencies: QueueDependencies;

  constructor(around: QueueDependencies) {
    this.#dependencies = around;
  }

  async campaign(
    { name, lease, value }: CampaignRequest,
    call: ServerCall,
  ): Promise<CampaignResponse> {
    const { store, queue: queueOf, wait } = queueCall(call, this.#dependencies);
    const queue = queueOf(name);
    const place = await queue.join(lease, value);
    if (place.previous && !equalBytes(place.previous.value, value)) {
      const { succeeded } = await setValue(store, place, value);
      if (!succeeded) throw refusal(NOT_LEADER);
    }
    await wait(queue, place);
    const { key, revision: rev } = place;
    const { kvs } = await store.range({ key }, { signal: call.signal });
    // The candidate's lease may have expired while it was waiting. etcd would treat such a
    // candidate as the leader.
    if (kvs[0]?.createRevision !== rev) throw refusal(NOT_LEADER);
    const leader = LeaderKey.create({ name, key, rev, lease: place.lease });
    return CampaignResponse.create({ header: place.header, leader });
  }

  async proclaim({ leader, value }: ProclaimRequest, call: ServerCall): Promise<ProclaimResponse> {
    const { store } = queueCall(call, this.#dependencies);
    const { header, succeeded } = await setValue(store, queueEntryOf(leader), value);
    if (!succeeded) throw refusal(NOT_LEADER);
    return ProclaimResponse.create({ header });
  }

  async leader({ name }: LeaderRequest, call: ServerCall): Promise<LeaderResponse> {
    const { header, kv } = await queueCall(call, this.#dependencies).queue(name).first();
    if (!kv) throw refusal("election: no leader");
    return LeaderResponse.create({ header, kv });
  }

  async *observe({ name }: LeaderRequest, call: ServerCall): AsyncGenerator<LeaderResponse> {
    yield* queueCall(call, this.#dependencies).queue(name).watchFirst();
  }

  /**
   * If the caller is no longer the leader, resigning has no effect but returns the same response.
   */
  async resign({ leader }: ResignRequest, call: ServerCall): Promise<ResignResponse> {
    const { store } = queueCall(call, this.#dependencies);
    const { header } = await leave(store, queueEntryOf(leader));
    return ResignResponse.create({ header });
  }
}

function queueEntryOf(leader: LeaderKey | undefined): QueueEntry {
  if (!leader) throw refusal('"leader" field must be provided');
  return { key: leader.key, revision: leader.rev, lease: leader.lease };
}

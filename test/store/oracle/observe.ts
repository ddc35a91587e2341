/** One step in which an observer follows an election while its leader proclaims several values. */
import {
  CampaignRequest,
  ElectionService,
  LeaderKey,
  LeaderRequest,
  type LeaderResponse,
  ProclaimRequest,
} from "@sagong/kv/testing";
import { type CallOptions, type Channel, RpcError } from "@sagong/rpc";
import { retryUntil } from "../../support/until.ts";
import { answerOf, type CallStep } from "./step.ts";

/** Time after which an answer counts as missing on both servers. */
const LIMIT_MS = 10_000;

export interface Observation {
  readonly name: Uint8Array;
  /** This lease campaigns if there is no leader. */
  readonly lease: bigint;
  readonly values: readonly Uint8Array[];
}

export function observeStep(observation: Observation): CallStep {
  return {
    kind: "call",
    path: "/v3electionpb.Election/Observe",
    request: observation,
    send: (channel, _names, options) => observe(observation, channel, options),
  };
}

async function observe(
  { name, lease, values }: Observation,
  channel: Channel,
  options: CallOptions,
): Promise<unknown> {
  const election = ElectionService.methods;
  const told: LeaderResponse[] = [];
  const closing = new AbortController();
  let refusal: string | undefined;
  const reading = (async () => {
    const how = { ...options, signal: closing.signal };
    const stream = channel.serverStream(election.observe, LeaderRequest.create({ name }), how);
    for await (const response of stream) told.push(response);
  })().catch((error: unknown) => {
    if (!(error instanceof RpcError)) throw error;
    refusal = closing.signal.aborted ? undefined : `${error.code} ${error.message}`;
  });
  const hasTold = (count: number): Promise<void> =>
    retryUntil(`${count} values are told`, LIMIT_MS, async () => {
      if (refusal === undefined && told.length < count) throw new Error(`${told.length} are`);
    });

  const answers: unknown[] = [];
  const ask = async <T>(call: Promise<T>): Promise<T | undefined> => {
    const answer = await answerOf(call);
    answers.push(answer);
    return typeof answer === "string" ? undefined : answer;
  };
  const present = await ask(
    channel.unary(election.leader, LeaderRequest.create({ name }), options),
  );
  const { key, createRevision: rev = 0, lease: owner } = present?.kv ?? {};
  const campaign = CampaignRequest.create({ name, lease, value: values[0] ?? new Uint8Array() });
  const leader =
    key && owner !== undefined
      ? LeaderKey.create({ name, key, rev, lease: owner })
      : (await ask(channel.unary(election.campaign, campaign, options)))?.leader;
  if (leader) await hasTold(1);
  for (const [i, value] of (leader ? values : []).entries()) {
    const proclaim = ProclaimRequest.create({ leader, value });
    if (!(await ask(channel.unary(election.proclaim, proclaim, options)))) break;
    await hasTold(i + 2);
  }
  closing.abort();
  await reading;
  return { answers, told, refusal };
}

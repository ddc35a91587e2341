/** Reads a JSON document from a node's agent, within a time limit. */
import { limitJsonDepth } from "@sagong/base";
import type { Clock } from "@sagong/base";
import { type AgentAddress, type NodeClient, requestAgent } from "@sagong/client/agent";
import { readBody } from "./read-body.ts";

export interface AgentQuestion {
  readonly agent: AgentAddress;
  readonly path: string;
  readonly limitMs: number;
}

/** Rejects if the agent refuses the request, or does not answer in time. */
export async function askAgent(
  { agent, path, limitMs }: AgentQuestion,
  { nodeClient, clock }: { readonly nodeClient: NodeClient; readonly clock: Clock },
): Promise<unknown> {
  const abort = new AbortController();
  const late = new Error(`no answer within ${limitMs} ms`);
  const timer = clock.schedule(limitMs, () => abort.abort(late));
  try {
    const { answer } = await requestAgent({ ...agent, path, signal: abort.signal }, nodeClient);
    const text = (await readBody(answer)).toString("utf8");
    if (answer.statusCode !== 200) throw new Error(text);
    return JSON.parse(limitJsonDepth(text));
  } finally {
    timer.cancel();
  }
}

/**
 * Repeats an explanation until it needs no more data. Missing data is read between two rounds.
 * Pure, except for `read`.
 */
import { RESOURCE_SLICES } from "@sagong/api";
import { loadDeviceSelectors } from "@sagong/api/cel";
import { loadPathExpressionCompiler } from "@sagong/api/kinds";
import { Facts, type FactsContext } from "./facts.ts";
import type { Question, Reply } from "./questions.ts";

/**
 * Maximum number of rounds. Each round follows the references that the previous one found. Real
 * chains of references are shorter.
 */
const MAX_ROUNDS = 40;
/** Maximum number of concurrent requests. */
const READERS = 8;

export interface GatherContext {
  readonly read: (question: Question) => Promise<Reply>;
  readonly about: FactsContext;
  /**
   * Data that is already known. New replies are added, so that further questions about the same
   * moment can use them.
   */
  readonly replies?: Map<string, Reply>;
}

export async function gatherFacts<T>(
  judge: (facts: Facts) => T,
  { read, about, replies = new Map<string, Reply>() }: GatherContext,
): Promise<T> {
  let context = about;
  for (let round = 1; ; round++) {
    const facts = new Facts(replies, context);
    const answer = judge(facts);
    if ((facts.open.size === 0 && !facts.lacksPathCompiler) || round === MAX_ROUNDS) return answer;
    if (facts.lacksPathCompiler)
      context = { ...about, compilePath: await loadPathExpressionCompiler() };
    const open = [...facts.open];
    // Checking devices requires CEL conditions.
    if (open.some(([, question]) => isDeviceQuestion(question))) await loadDeviceSelectors();
    const reader = async (): Promise<void> => {
      for (let next = open.pop(); next; next = open.pop())
        replies.set(next[0], await read(next[1]));
    };
    await Promise.all(Array.from({ length: READERS }, reader));
  }
}

function isDeviceQuestion(question: Question): boolean {
  return question.kind === "list" && question.resource.resource === RESOURCE_SLICES.resource;
}

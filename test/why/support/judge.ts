/** Asks `sagong why`, and compares its first cause with the planted one. */
import { SAGONG } from "../../support/sagong-program.ts";
import { run } from "../../support/tools.ts";
import { OUT_OF_REACH } from "../failures/out-of-reach.ts";
import type { Failure } from "./failure.ts";

/** The program that answers. Another build may answer about this build's cluster. */
const PROGRAM = process.env["WHY_PROGRAM"] ?? SAGONG;

/** The part of `sagong why -o json` that is judged. */
export interface Answer {
  readonly about: string;
  readonly isWell: boolean;
  readonly isDoubt?: boolean;
  readonly isGuess?: boolean;
  readonly text: string;
  readonly field?: string;
  readonly help?: readonly string[];
  readonly evidence?: readonly string[];
  readonly unchecked?: readonly string[];
  readonly causes?: readonly Answer[];
}

export async function askWhy(kubeconfig: string, { name, subject }: Failure): Promise<Answer> {
  const words = [PROGRAM, "why", subject, `--namespace=${name}`, "--output=json"];
  const { stdout, stderr } = await run(process.execPath, words, {
    env: { KUBECONFIG: kubeconfig },
  });
  if (stdout === "") throw new Error(`sagong why ${subject}: ${stderr}`);
  const [answer] = [JSON.parse(stdout) as Answer | Answer[]].flat();
  if (!answer) throw new Error(`sagong why ${subject}: no answer`);
  return answer;
}

/** Asks with both kubeconfigs, and describes the wrong answers. */
export async function judgeOnOriginal(
  kubeconfigs: Readonly<Record<keyof typeof OUT_OF_REACH, string>>,
  failure: Failure,
): Promise<readonly string[]> {
  const wrong: string[] = [];
  for (const who of ["administrator", "user"] as const) {
    const unread = OUT_OF_REACH[who][failure.name];
    try {
      const answer = await askWhy(kubeconfigs[who], failure);
      if (answer.unchecked?.some((phrase) => unread?.test(phrase))) continue;
      const gaps = findGaps(answer, {
        ...failure,
        cause: failure.causeOnOriginal ?? failure.cause,
      });
      if (gaps.length > 0) wrong.push(`${who}: no ${gaps.join(", ")} in ${JSON.stringify(answer)}`);
    } catch (error) {
      if (!unread?.test(String(error))) throw error;
    }
  }
  return wrong;
}

/** Lists what the first cause lacks. Empty if it is the planted one. */
export function findGaps(
  answer: Answer,
  { cause, advice, isDoubt = false }: Failure,
): readonly string[] {
  const found = isDoubt ? answer.causes?.find((one) => one.isDoubt) : firstCauseOf(answer);
  if (!found || answer.isWell !== isDoubt) return [isDoubt ? "a mere doubt" : "a problem"];
  const { about, text, field = "", evidence = [], help = [] } = found;
  const statement = [`${about} ${text}`, field, ...evidence].join("\n");
  const gaps = cause.filter((pattern) => !pattern.test(statement));
  if (advice && !advice.test([statement, ...help].join("\n"))) gaps.push(advice);
  return gaps.map(String);
}

/** The deepest cause of the first problem. Guesses do not count. */
function firstCauseOf(answer: Answer): Answer {
  const cause = answer.causes?.find(({ isWell, isGuess }) => !isWell && !isGuess);
  return cause ? firstCauseOf(cause) : answer;
}

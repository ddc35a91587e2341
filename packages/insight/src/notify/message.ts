/** Writes one JSON object that Slack, Mattermost and Discord all understand. Pure. */
import { RELEASE } from "@sagong/api/extensions";
import type { Secret } from "@sagong/api/gen/core-v1";
import { createSecretMask, escapeText } from "@sagong/base";
import { AnswerMask } from "../secrets/answer-mask.ts";
import { explanationText } from "../text/explanation-text.ts";
import type { ExplainedProblem, Problem } from "./plan-deliveries.ts";

const TITLES: Readonly<Record<Problem["kind"], string>> = {
  "release-failed": "a release has failed",
  "service-crashed": "a service has crashed",
  "job-failed": "a scheduled job has failed or hangs",
  "backup-overdue": "a backup has failed or is overdue",
  "certificate-expiring": "a certificate is expiring",
  "server-lost": "a server is lost",
  "disk-filling": "a disk is filling",
  test: "this is a test",
};
/** Discord refuses more than 2,000 characters. The title needs the rest. */
const CAUSE_LENGTH_MAX = 1_800;
/** Limits the work of masking. */
const MASKED_LENGTH_MAX = 4_000;
const FENCE = "```";
/** Quoted lines are indented, so no log can begin the advice. */
const ADVICE = /(?<=\nWhat helps:\n)/;
/** Ends before a value or an address, which may come from a Secret. */
const COMMAND = /((?<=: |^ {2})(?:sagong|kubectl)(?: [\w./@-]+(?![^\s,;]))+)/m;

export function messageOf(
  { kind, name, answer }: ExplainedProblem,
  namespace: string,
  secrets: readonly Secret[],
): string {
  const values = secrets
    .filter(({ type }) => type !== RELEASE)
    .flatMap(({ data = {} }) => Object.values(data))
    .map((value) => Buffer.from(value, "base64").toString());
  const mask = new AnswerMask();
  mask.addSecrets(secrets);
  mask.noteResponse({ metadata: { namespace, name } });
  const explanation = explanationText(mask.hideInExplanation(answer), { nodes: false }).slice(
    0,
    MASKED_LENGTH_MAX,
  );
  const cause = withoutMarkup(escapeText(maskExceptCommands(explanation, values))).trimEnd();
  const text = [`${namespace}: ${TITLES[kind]}`, FENCE, shorten(cause), FENCE].join("\n");
  // Slack and Mattermost read `text`. Discord reads the last two fields.
  return JSON.stringify({
    kind,
    namespace,
    name,
    text,
    content: text,
    allowed_mentions: { parse: [] },
  });
}

/** A Secret may have an ordinary word such as `deploy`, and the advice must work as printed. */
function maskExceptCommands(explanation: string, values: readonly string[]): string {
  const mask = createSecretMask(values);
  const [problem = "", ...advice] = explanation.split(ADVICE);
  const parts = advice.join("").split(COMMAND);
  return mask(problem) + parts.map((part, at) => (at % 2 === 0 ? mask(part) : part)).join("");
}

/** Slack reads `<!channel>` even in a code block, where the others would show `&lt;` undecoded. */
function withoutMarkup(text: string): string {
  return text
    .replaceAll("`", "'")
    .replaceAll("<", "‹")
    .replaceAll(/(?<![a-z\d])@/gi, "@\u200b");
}

function shorten(text: string): string {
  if (text.length <= CAUSE_LENGTH_MAX) return text;
  return `${text.slice(0, CAUSE_LENGTH_MAX).replace(/\p{Surrogate}$/u, "")}…`;
}

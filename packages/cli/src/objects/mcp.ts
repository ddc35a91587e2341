/** `sagong mcp`: serves the Model Context Protocol on standard input and output. */
import { type SchedulerFlags, withSchedulerSettings } from "@sagong/apps/project";
import type { Command } from "@sagong/base/terminal";
import { CommandError } from "@sagong/client/session";
import { parseWholeNumber } from "../command-line.ts";
import { SCHEDULER_CONFIG_OPTION } from "../session/common-options.ts";
import { option, switchOption } from "../session/kubectl-flags.ts";
import { objectCommand } from "../session/session.ts";

interface McpFlags extends SchedulerFlags {
  readonly allowChanges: boolean;
  readonly maxAnswerBytes: number;
}

const ANSWER_BYTES = { min: 2_000, default: 40_000, max: 1_000_000 };
const CALL_TIMEOUT_MS = 120_000;

export const mcpCommand: Command = objectCommand<McpFlags>({
  name: "mcp",
  description:
    "Serve the Model Context Protocol on standard input and output. An AI agent gets the tools status, why, plan, history, get and logs. Values of secrets are hidden. --request-timeout applies to each call; 0 means 2 minutes.",
  usage: "[flags]",
  writes: true,
  examples: ["sagong mcp", "sagong mcp --context staging --allow-changes"],
  options: [
    switchOption("--allow-changes", "also offer the tools apply and undo"),
    option(
      "--max-answer-bytes <bytes>",
      "size to which an answer is cut",
      parseWholeNumber,
    ).default(ANSWER_BYTES.default),
    SCHEDULER_CONFIG_OPTION,
  ],
  check: (words, { maxAnswerBytes: bytes }) => {
    if (words.length > 0) throw new CommandError(`"${words.join(" ")}": expected only flags`);
    const { min, max } = ANSWER_BYTES;
    if (bytes < min || bytes > max)
      throw new CommandError(`--max-answer-bytes ${bytes}: expected ${min} to ${max}`);
  },
  run: async (session, _words, flags) => {
    const { serveMcp } = await import("@sagong/mcp"); // Help and completion need no SDK.
    const timeoutMs = flags.requestTimeout || CALL_TIMEOUT_MS;
    await serveMcp(
      { ...session, ...withSchedulerSettings(session, flags) },
      { ...flags, timeoutMs },
    );
  },
});

/** A tool that an agent can call. */
import type { Session } from "@sagong/client/session";
import type { InquirySession } from "@sagong/insight/inquiry";
import * as z from "zod";
import type { AnswerMask } from "@sagong/insight/secrets";

export type ToolSession = Session & InquirySession;

export interface ToolInput {
  readonly [name: string]: unknown;
  readonly namespace?: string | undefined;
}

export interface Tool<I extends ToolInput = ToolInput> {
  readonly name: string;
  readonly description: string;
  /** With `read`, credentials are already hidden in the responses of the API server. */
  readonly access: "read" | "dry-run" | "write";
  readonly inputSchema: z.ZodType<I>;
  run(session: ToolSession, input: I, secrets: AnswerMask): Promise<ToolReply>;
}

export interface ToolReply {
  readonly result: object;
  /** Replaces `result` if that is too long. */
  readonly ifCut?: object;
  /** Called if the agent gets the whole result. */
  readonly onShown?: () => void;
}

export const NAMESPACE: z.ZodOptional<z.ZodString> = z
  .string()
  .regex(/^[a-z\d-]{1,63}$/, {
    error: ({ input }) => `"${String(input).slice(0, 70)}": expected the name of a namespace`,
  })
  .optional();

/** Infers the input of `run` from the schema. */
export function defineTool<I extends ToolInput>(tool: Tool<I>): Tool {
  return tool;
}

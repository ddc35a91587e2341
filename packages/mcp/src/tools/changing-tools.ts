/** The tools of `--allow-changes`. */
import * as z from "zod";
import type { AgentChanges } from "../changes/agent-changes.ts";
import { defineTool, type Tool } from "./tool.ts";

export function changingTools(changes: AgentChanges): readonly Tool[] {
  const inputSchema = z.strictObject({
    planId: z.string().max(64).describe("from the answer of plan"),
  });
  return [
    defineTool({
      name: "apply",
      description:
        "Carries out a plan, once. Refuses if one of its objects has changed since. Does not wait for pods: ask why afterwards.",
      access: "write",
      inputSchema,
      run: async (session, { planId }, secrets) => ({
        result: await changes.apply(session, planId, secrets),
      }),
    }),
    defineTool({
      name: "undo",
      description:
        "Takes back a plan that you have applied, and keeps all other changes. Needs Sagong's API server: apply answers with canUndo.",
      access: "write",
      inputSchema,
      run: async (session, { planId }, secrets) => ({
        result: await changes.undo(session, planId, secrets),
      }),
    }),
  ];
}

/** `sagong status`: shows the incidents, apps, resources and latest changes of a cluster. */
import { prettyJson } from "@sagong/api/codec";
import { type Command, EXIT_PROBLEM, rewriteCommandHints, styleOf } from "@sagong/base/terminal";
import { readClusterUsage } from "@sagong/client/objects";
import {
  CommandError,
  type ConnectionFlags,
  ExitCodeError,
  type Session,
} from "@sagong/client/session";
import { readClusterStatus, readLatestChanges } from "@sagong/insight/status";
import { option, switchOption } from "../session/kubectl-flags.ts";
import { type ObjectCommand, objectCommand } from "../session/session.ts";
import { statusText } from "./status/status-text.ts";

interface StatusFlags {
  readonly output?: string;
  readonly exitCode: boolean;
  /** Flags that lead the suggested commands to the same cluster, each after a space. */
  readonly hintFlags?: string;
}

/** With more pods, a full check would take longer than a glance. `sagong why` has no such limit. */
const MAX_PODS = 5_000;
const CHANGES = 5;

export const STATUS: ObjectCommand<StatusFlags> = {
  name: "status",
  description:
    "Show the cluster at a glance: each incident with its cause, the apps, the use of resources, and the latest changes.",
  usage: "[flags]",
  examples: ["sagong status", "sagong status -n shop", "sagong status --exit-code -o json"],
  options: [
    option("-o, --output <format>", "output format: json"),
    switchOption("--exit-code", "exit with code 3 if there is an incident"),
  ],
  check: (words, { output = "json" }) => {
    if (output !== "json") throw new CommandError(`output format "${output}": expected json`);
    if (words.length === 0) return;
    throw new CommandError(
      `"${words.join(" ")}": expected only flags; for one object, use sagong why`,
    );
  },
  run: status,
};

export const statusCommand: Command = objectCommand(STATUS);

async function status(
  session: Session,
  _words: readonly string[],
  { namespace, output, exitCode, hintFlags = "" }: StatusFlags & ConnectionFlags,
): Promise<void> {
  const { io, calls, server, clock } = session;
  const [{ status: found }, usage] = await Promise.all([
    readClusterStatus(session, { namespace, maxPods: MAX_PODS, isStrict: true }),
    namespace === undefined ? readClusterUsage(calls) : undefined,
  ]);
  const unchecked = new Set(found.unchecked);
  const changes = await readLatestChanges(session, {
    namespace: found.namespace,
    limit: CHANGES,
    onUnchecked: (phrase) => unchecked.add(phrase),
  });
  const report = { server, ...found, unchecked: [...unchecked], usage, changes };
  const view = { style: styleOf(io), nowMs: clock.wallMs(), columns: io.columns };
  const hint = (text: string): string => rewriteCommandHints(text, io.env);
  io.out(output === "json" ? prettyJson(report) : statusText(report, { ...view, hint, hintFlags }));
  if (exitCode && found.state === "failing") throw new ExitCodeError(EXIT_PROBLEM, "");
}

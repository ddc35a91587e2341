/** Reads the objects that show a project's problems. A failed read rejects, so that no problem seems to have ended. */
import { ACME_SETTINGS } from "@sagong/addons/annotations";
import { CONFIG_MAPS, ifFound, LEASES, NODES } from "@sagong/api";
import { REAL_NODES } from "@sagong/api/extensions";
import { type Clock, errorText, type Logger } from "@sagong/base";
import { type ApiCalls, objectEvents, startDeadline } from "@sagong/client/objects";
import { inspectCertificate } from "../inquiry/inspect-certificate.ts";
import { readNodeHeadroom } from "../inquiry/read-node-room.ts";
import type { Question, Reply } from "../why/questions.ts";
import { gatherFacts } from "../why/gather-facts.ts";
import type { Problem } from "./plan-deliveries.ts";
import { findProjectProblems, type Project } from "./project-problems.ts";
import { findServerProblems, type Server } from "./server-problems.ts";

export interface CheckContext {
  readonly calls: ApiCalls;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

const STATS_TIMEOUT_MS = 3_000;
const REFUSED: Reply = { kind: "refused", why: "it is not part of the project" };

export async function readServers({
  calls,
  clock,
  logger,
  signal,
}: CheckContext): Promise<readonly Server[]> {
  const { items } = await calls.list(NODES, { labelSelector: REAL_NODES });
  const deadline = startDeadline(clock, { ms: STATS_TIMEOUT_MS, signal });
  const servers = items.map(async (node) => {
    const { name } = node.metadata;
    try {
      return { node, room: await readNodeHeadroom(calls.withSignal(deadline.signal), name) };
    } catch (error) {
      logger.debug("node does not report its disk", { node: name, error: errorText(error) });
      return { node };
    }
  });
  return Promise.all(servers).finally(() => deadline.cancel());
}

export function readProblems(
  project: Project,
  servers: readonly Server[],
  { calls, clock }: CheckContext,
): Promise<readonly Problem[]> {
  return gatherFacts(
    (facts) => [
      ...findProjectProblems(facts, project),
      ...servers.flatMap((server) => findServerProblems(facts, server)),
    ],
    {
      read: (question) => readWithin(project.namespace, question, calls),
      about: { nowMs: clock.wallMs(), inspectCertificate },
    },
  );
}

/** Keeps other namespaces out of the explanations, except for nodes and the ACME settings. */
async function readWithin(namespace: string, question: Question, calls: ApiCalls): Promise<Reply> {
  if (question.kind === "events") {
    const { about } = question;
    // The events of a node tell a reboot from a crash.
    if (about.metadata.namespace !== namespace && about.kind !== NODES.kind) return REFUSED;
    return { kind: "objects", items: await objectEvents({ calls }, about) };
  }
  if (question.kind === "list" && question.namespace === namespace) {
    const { resource, fieldSelector, labelSelector } = question;
    const list = await ifFound(calls.list(resource, { namespace, fieldSelector, labelSelector }));
    return { kind: "objects", items: list?.items ?? [] };
  }
  if (question.kind !== "object") return REFUSED;
  const { resource, key } = question;
  const isShared = resource === LEASES || (resource === CONFIG_MAPS && key === ACME_SETTINGS);
  if (key.namespace !== namespace && !isShared) return REFUSED;
  // The controller manager may list every kind, but get only a few.
  const fieldSelector = `metadata.name=${key.name}`;
  const { items } = await calls.list(resource, { namespace: key.namespace, fieldSelector });
  return { kind: "objects", items };
}

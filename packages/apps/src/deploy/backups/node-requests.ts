/** Reads an app's state, and sends requests about its backups to node agents. */
import {
  backupEntriesOf,
  type BackupReply,
  type BackupRequest,
  type BackupResults,
  BACKUPS_PATH,
  type BackupSnapshot,
} from "@sagong/addons/annotations";
import {
  ifFound,
  isApiError,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  SECRETS,
  type Stored,
} from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { startDeadline } from "@sagong/client/objects";
import { resourcePath } from "@sagong/client/rest";
import { CommandError, type Session } from "@sagong/client/session";
import type { AppState, AppVolume } from "./app-volumes.ts";

/** A destroyed server counts as ready for a while, so each node is asked. */
const PROBE_TIMEOUT_MS = 10_000;

export async function readAppState(session: Session): Promise<AppState> {
  const { calls, namespace } = session;
  const [pods, claims, volumes, nodes] = await Promise.all([
    calls.list(PODS, { namespace }),
    calls.list(PERSISTENT_VOLUME_CLAIMS, { namespace }),
    calls.list(PERSISTENT_VOLUMES),
    calls.list(NODES),
  ]);
  const answers = await Promise.all(nodes.items.map((node) => isAnswering(session, node)));
  const liveNodes = nodes.items.filter((_node, index) => answers[index]);
  return { namespace, pods: pods.items, claims: claims.items, volumes: volumes.items, liveNodes };
}

/** Rejects with `CommandError` if the node reports a failure. */
export async function askNode<R extends BackupRequest>(
  { calls }: Session,
  node: string,
  body: R,
): Promise<BackupResults[R["action"]]> {
  const path = `${proxyPath(node)}/${BACKUPS_PATH}`;
  // The agent answers each action with its result.
  const reply = (await calls.json({ method: "POST", path, body })) as BackupReply<
    BackupResults[R["action"]]
  >;
  if ("error" in reply) throw new CommandError(`${body.claim} on ${node}: ${reply.error}`);
  return reply.result;
}

export async function listSnapshots(
  session: Session,
  node: string,
  volume: AppVolume,
): Promise<readonly BackupSnapshot[]> {
  const request = { action: "list", ...(await repositoryOf(session, volume)) } as const;
  return (await askNode(session, node, request)).snapshots;
}

/** The fields of a request that name the volume's repository. */
export async function repositoryOf(
  { calls, namespace }: Session,
  { claimName: claim, secretName: name }: AppVolume,
): Promise<Omit<Extract<BackupRequest, { action: "list" }>, "action">> {
  const secret = await ifFound(calls.get(SECRETS, { namespace, name }));
  if (!secret) throw new CommandError(`${claim} needs the secret ${name}, which does not exist`);
  return { namespace, claim, entries: backupEntriesOf(secret) };
}

async function isAnswering(session: Session, node: Stored<Node>): Promise<boolean> {
  const ready = node.status?.conditions?.find(({ type }) => type === "Ready");
  if (ready?.status !== "True") return false;
  const limit = startDeadline(session.clock, { ms: PROBE_TIMEOUT_MS, signal: session.signal });
  try {
    const path = `${proxyPath(node.metadata.name)}/healthz`;
    await session.calls.stream(path, limit.signal).then((response) => response.toArray());
    return true;
  } catch (error) {
    const isNodeDown = isApiError(error) ? error.code >= 500 : limit.signal.aborted;
    if (!isNodeDown || session.signal.aborted) throw error;
    return false;
  } finally {
    limit.cancel();
  }
}

export function proxyPath(name: string): string {
  return resourcePath(NODES, { name, subresource: "proxy" });
}

/**
 * `sagong deploy --remove`: lets servers leave, whether they run or are lost.
 *
 *   regain a majority ▶ plan ▶ question ▶ move volumes ▶ remove member and node ▶ uninstall ▶ list
 *
 * Each step reads its state from the servers, and the list changes last. The same command therefore
 * continues after an interruption.
 */
import { NODES, PODS } from "@sagong/api";
import { quoteIfNeeded } from "@sagong/base";
import { DataLossReader } from "@sagong/client/objects";
import { CommandError, type Session, throwAll } from "@sagong/client/session";
import { type CommandContext, waitUntil } from "@sagong/orchestrator/parts";
import type { AppState, ClaimPlace } from "../backups/app-volumes.ts";
import { readAppState } from "../backups/node-requests.ts";
import { podsUsing } from "../backups/plan-restore.ts";
import { checkUnkeptFiles } from "../release/check-unkept-files.ts";
import { hasLostMajority, OutageError } from "../servers/explain-outage.ts";
import { moveVolumes } from "./move-volumes.ts";
import { connectThrough } from "../servers/open-target.ts";
import {
  type AppMoves,
  describeLeftData,
  findClaimsOn,
  findFullDisks,
  formatRemoval,
  planMoves,
  type Removal,
} from "./plan-removal.ts";
import { listNodes } from "../servers/reach-cluster.ts";
import { rememberCluster } from "../servers/remember-cluster.ts";
import { ServerPool } from "../servers/server-pool.ts";
import { removeNodeScript } from "../servers/server-scripts.ts";
import { confirmChanges } from "../servers/set-up-servers.ts";
import type { SurveyContext } from "../servers/survey-servers.ts";
import { RETIRE, sizeScript, STOP_SERVICE } from "./volume-scripts.ts";
import { continueAlone } from "./continue-alone.ts";
import { type OpenRemoval, openRemoval, type RemovalChoice } from "./open-removal.ts";

const SUCCESSOR_MS = 45_000;
const changes = true;

/** Rejects with `CommandError`, or with an error of the API client. */
export async function removeServers(choice: RemovalChoice, given: CommandContext): Promise<void> {
  const { io, progress } = given;
  const context = { ...given, pool: new ServerPool(io) };
  try {
    let isAgreed = false;
    const removal = await openRemoval(choice, context).catch(async (error: unknown) => {
      if (!(error instanceof OutageError) || !hasLostMajority(error.survivors)) throw error;
      const forgotten = await continueAlone(error, choice, context);
      isAgreed = true;
      return openRemoval(choice, context, forgotten);
    });
    // Ctrl-C does not end the session, because volumes must be attached again.
    const calm = { ...io, signal: new AbortController().signal };
    const target = await connectThrough(removal.cluster, choice, calm);
    try {
      await carryOut(target.session, removal, { ...choice, isAgreed }, context);
    } catch (error) {
      throw await target.explain(error);
    } finally {
      await target.close();
    }
    progress.say(`The cluster now has ${removal.staying.map(({ name }) => name).join(", ")}.`);
  } finally {
    await context.pool.close();
  }
}

async function carryOut(
  session: Session,
  removal: OpenRemoval,
  { yes, isAgreed, folder, timeoutMs }: RemovalChoice & { readonly isAgreed: boolean },
  context: SurveyContext,
): Promise<void> {
  const { io, pool, progress } = context;
  const { cluster, list, leaving } = removal;
  const { say } = progress;
  const state = await readAppState({ ...session, namespace: "" });
  const apps = planApps(state, removal);
  const sizes = await measureVolumes(apps, pool);
  const moves = apps.flatMap((app) => app.moves);
  throwAll(findFullDisks(moves, sizes).map((text) => new CommandError(text)));
  const running = leaving.filter(({ node }) => node?.isReady).map(({ name }) => name);
  await checkUnkeptFiles(
    session,
    state.pods.filter(({ spec }) => running.includes(spec?.nodeName ?? "")),
  );
  const writes = leaving.map(({ name }) => ({ resource: NODES, key: { name } }));
  const losses = await new DataLossReader(session).find(writes);
  if (!losses) throw new CommandError("--remove: expected the right to read all claims");
  const left = describeLeftData(removal, losses, list);
  if (!isAgreed) await confirmChanges([...formatRemoval(removal, apps, sizes), ...left], yes, io);
  try {
    for (const { name, node, reached } of leaving) {
      if (!reached || node?.isReady || !moves.some((move) => move.node === name)) continue;
      // The cluster cannot end the pods of this server.
      const ssh = await pool.connect(reached.destination);
      await ssh.runScript("stop Sagong", STOP_SERVICE, { changes });
    }
    const around = { pool, say, timeoutMs, interrupt: io.signal };
    for (const one of apps)
      await moveVolumes({ ...session, namespace: one.app.namespace }, one, around);
    await dismissServers(session, removal, context);
  } catch (error) {
    say("The removal is not finished, and has deleted no data. To continue, repeat the command.");
    throw error;
  }
  const servers = list.servers.filter(({ name }) => !leaving.some((one) => one.name === name));
  const nodes = await listNodes(session.calls);
  await rememberCluster(
    { ...cluster, nodes },
    { ...list, servers },
    { folder, namespace: undefined, say },
  );
  await waitForSuccessors(session, findLostClaims(state, removal), io.signal);
  for (const line of left) say(line);
}

function findLostClaims(state: AppState, { leaving }: Removal): readonly ClaimPlace[] {
  const lost = leaving.flatMap(({ name, reached }) => (reached ? [] : name));
  return splitByNamespace(state).flatMap((app) => findClaimsOn(app, lost));
}

/** A restore finds its volumes through their pods, and the controllers may have to elect a leader first. */
async function waitForSuccessors(
  { calls, clock }: Session,
  claims: readonly ClaimPlace[],
  signal: AbortSignal,
): Promise<void> {
  const hasPod = async ({ claim, claimName }: ClaimPlace): Promise<boolean> => {
    const { items } = await calls.list(PODS, { namespace: claim.metadata.namespace });
    return podsUsing(items, [claimName]).length > 0;
  };
  const havePods = async (): Promise<boolean> =>
    (await Promise.all(claims.map(hasPod))).every(Boolean);
  await waitUntil(havePods, SUCCESSOR_MS, { clock, signal }); // The claim of a stopped service gets no pod.
}

/** `state` has the pods and claims of all namespaces. */
function planApps(state: AppState, removal: Removal): readonly AppMoves[] {
  return splitByNamespace(state)
    .map((app) => ({ app, moves: planMoves(app, removal) }))
    .filter(({ moves }) => moves.length > 0);
}

function splitByNamespace(state: AppState): readonly AppState[] {
  const namespaces = new Set(state.claims.map(({ metadata }) => metadata.namespace ?? ""));
  return [...namespaces].map((namespace) => ({
    ...state,
    namespace,
    pods: state.pods.filter(({ metadata }) => metadata.namespace === namespace),
    claims: state.claims.filter(({ metadata }) => metadata.namespace === namespace),
  }));
}

async function measureVolumes(
  apps: readonly AppMoves[],
  pool: ServerPool,
): Promise<ReadonlyMap<string, number>> {
  const sizes = new Map<string, number>();
  for (const { from, folder, claimName } of apps.flatMap(({ moves }) => moves)) {
    const ssh = await pool.connect(from.destination);
    const output = await ssh.runScript(`measure ${claimName}`, sizeScript(folder));
    sizes.set(folder, Number(/^kib=(\d+)$/m.exec(output)?.[1] ?? 0) * 1024);
  }
  return sizes;
}

/** Lost servers leave first, so that the store keeps its majority. */
async function dismissServers(
  session: Session,
  { leaving, cluster }: OpenRemoval,
  { pool, progress }: SurveyContext,
): Promise<void> {
  const reachedNames = leaving.flatMap(({ name, reached }) => (reached ? name : []));
  const state = await readAppState({ ...session, namespace: "" });
  const [late] = splitByNamespace(state).flatMap((app) => findClaimsOn(app, reachedNames));
  if (late) throw new CommandError(`${late.node} has got the volume ${late.claimName} meanwhile`);
  const nodes = await listNodes(session.calls);
  const members = leaving
    .flatMap(({ name, reached }) =>
      nodes.filter((one) => one.name === name).map((one) => ({ ...one, reached })),
    )
    .toSorted((a, b) => Number(a.isReady) - Number(b.isReady));
  const back = members.find(({ isReady, reached }) => isReady && !reached);
  if (back) throw new CommandError(`${back.name} is ready again`);
  // Pods must not move to a server that leaves next.
  const patch = { spec: { unschedulable: true } };
  for (const { name } of members)
    await session.calls.patch(NODES, { name }, { type: "merge", patch });
  for (const { name } of members)
    await progress.step(`Removing ${name}`, () =>
      cluster.ssh.runScript(`remove ${name}`, removeNodeScript(name), { changes }),
    );
  for (const { name, reached } of leaving) {
    if (!reached) continue;
    const ssh = await pool.connect(reached.destination);
    const output = await progress.step(`Uninstalling Sagong on ${name}`, () =>
      ssh.runScript("uninstall Sagong", RETIRE, { changes }),
    );
    const kept = /^kept=(.+)/m.exec(output)?.[1];
    if (kept !== undefined)
      progress.say(`The former data of volumes stays in ${quoteIfNeeded(kept)} on ${name}`);
  }
}

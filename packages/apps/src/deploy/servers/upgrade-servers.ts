/**
 * Restarts servers with the installed program, one after another, and only while all others are
 * ready. The first error leaves the remaining servers running as they are.
 */
import { WIREGUARD_PORT } from "@sagong/api/extensions";
import { realClock } from "@sagong/base/real";
import { CommandError, throwAll } from "@sagong/client/session";
import { waitUntil } from "@sagong/orchestrator/parts";
import { remainingNodes } from "./plan-servers.ts";
import type { Member, SetUpRequest } from "./plan-set-up.ts";
import { provePodPath } from "./prove-path.ts";
import { caHashOf, listNodes, type ReachedCluster, withAdminCalls } from "./reach-cluster.ts";
import { SECURE_FLAGS, secureFlagsOf } from "./server-facts.ts";
import { datagramScript, HOME, operatorScript } from "./server-scripts.ts";
import type { Survey, SurveyContext } from "./survey-servers.ts";

const READY_MS = 60_000;

export async function inspectMembers(
  { cluster, list, added }: Survey,
  { pool }: SurveyContext,
): Promise<readonly Member[]> {
  const members: Member[] = [];
  for (const node of remainingNodes(cluster?.nodes ?? [], added)) {
    if (!node.isControlPlane) continue;
    const destination = list.servers.find(({ name }) => name === node.name)?.destination;
    if (destination === undefined)
      throw new CommandError(
        `--secure and --upgrade-servers expect all servers; name the server ${node.name}, too`,
      );
    const facts = await pool.inspect(destination);
    // A colleague's alias may lead to another machine on this computer.
    if (facts.machine?.name !== node.name || caHashOf(facts) !== cluster?.caHash)
      throw new CommandError(
        `${destination} is not the server ${node.name}; name that server, too`,
      );
    members.push({ destination, node, facts });
  }
  return members;
}

export async function upgradeServers(
  upgraded: readonly Member[],
  { cluster, members, secure }: SetUpRequest & { readonly cluster: ReachedCluster },
  context: SurveyContext,
): Promise<void> {
  const { pool, progress } = context;
  const changes = true;
  if (secure) await checkWireGuardPort(upgraded, context);
  // An older version may be unable to read what the new one writes.
  const time = new Date(realClock().wallMs())
    .toISOString()
    .replaceAll(/[-:]|\..*/g, "")
    .replace("T", "-");
  const save = operatorScript(["backup", "save", `${HOME}/before-upgrade-${time}.backup`]);
  await progress.step("Saving the store", () =>
    cluster.ssh.runScript("save the store", save, { changes }),
  );
  const restart = operatorScript(["upgrade", "--service", ...(secure ? SECURE_FLAGS : [])]);
  let previous = members.find(({ node }) => !upgraded.some((one) => one.node === node));
  for (const member of upgraded) {
    await progress.step(`Restarting Sagong on ${member.destination}`, async () => {
      const ssh = await pool.connect(member.destination);
      if (member.facts.isRunning) await waitForOthers(member, cluster, context);
      await ssh.runScript("restart Sagong", restart, { changes });
      if (secure && previous) await provePodPath(ssh, await pool.connect(previous.destination));
    });
    previous = member;
  }
}

/** A provider's firewall that drops WireGuard's packets would cut the running site apart. */
async function checkWireGuardPort(
  members: readonly Member[],
  { pool }: SurveyContext,
): Promise<void> {
  const plain = members.filter(({ facts }) => !secureFlagsOf(facts).includes("--encrypt"));
  if (plain.length < 2) return;
  const addresses = plain.flatMap(({ node }) => node.address ?? []);
  const errors = await Promise.all(
    plain.map(async ({ destination, node: { address = "" } }) => {
      const script = datagramScript(
        address,
        addresses.filter((one) => one !== address),
      );
      const ssh = await pool.connect(destination);
      const output = await ssh.runScript(`try UDP port ${WIREGUARD_PORT}`, script);
      const silent = output.match(/(?<=^silent=).+/gm);
      if (!silent) return [];
      return new CommandError(
        `${destination} gets no packets from ${silent.join(", ")} at UDP port ${WIREGUARD_PORT}, so no server was restarted. Open this port between the servers`,
      );
    }),
  );
  throwAll(errors.flat());
}

async function waitForOthers(
  { destination, node }: Member,
  cluster: ReachedCluster,
  { io }: SurveyContext,
): Promise<void> {
  let unready: readonly string[] = [];
  const areReady = async (): Promise<boolean> => {
    unready = (await withAdminCalls(cluster, io, listNodes))
      .filter(
        ({ name, isControlPlane, isReady }) => isControlPlane && !isReady && name !== node.name,
      )
      .map(({ name }) => name);
    return unready.length === 0;
  };
  if (await waitUntil(areReady, READY_MS, { clock: realClock(), signal: io.signal })) return;
  throw new CommandError(
    `${destination} was not restarted, because other servers are not ready: ${unready.join(", ")}. Repair or replace them, and repeat the command`,
  );
}

/** Regains a lost majority: one server becomes the only member of the store. */
import { CONTINUE_SERVICE_ALONE } from "@sagong/orchestrator/service";
import type { OutageError } from "../servers/explain-outage.ts";
import { chooseServers } from "../servers/open-target.ts";
import { caHashOf } from "../servers/reach-cluster.ts";
import { writeServerList } from "../servers/server-list.ts";
import { COMMON } from "../servers/server-scripts.ts";
import { confirmChanges } from "../servers/set-up-servers.ts";
import { waitForMachine } from "../servers/start-machine.ts";
import type { SurveyContext } from "../servers/survey-servers.ts";
import { STOP_SERVICE } from "./volume-scripts.ts";
import { nameOf, type RemovalChoice } from "./open-removal.ts";

/** Resolves with the other servers. Rethrows `outage` and its advice unless exactly one stays. */
export async function continueAlone(
  outage: OutageError,
  choice: RemovalChoice,
  { io, pool, progress }: SurveyContext,
): Promise<readonly string[]> {
  const { known } = chooseServers(choice);
  const { survivors } = outage;
  const chosen = choice.remove.map((word) => nameOf(word, known)).toSorted();
  const kept = survivors.find(({ facts }) => !chosen.includes(facts.machine?.name ?? ""));
  const name = kept?.facts.machine?.name;
  const others = kept?.facts.members.map((one) => one.name).filter((one) => one !== name);
  if (!kept || others?.toSorted().join() !== [...new Set(chosen)].join()) throw outage;
  const stopped = survivors.filter((one) => one !== kept);
  const lost = others.filter((one) => !stopped.some(({ facts }) => facts.machine?.name === one));
  await confirmChanges(
    [
      `  ${name}: continue alone, with the cluster as ${name} saw it last. Its pods keep running`,
      ...stopped.map(({ facts }) => `  ${facts.machine?.name}: move its volumes to ${name}; leave`),
      ...lost.map((one) => `  ${one}: remove the lost server for good, with its volumes`),
      `Never start ${lost.join(", ")} again with their data. Lost volumes need their backups.`,
    ],
    choice.yes,
    io,
  );
  // The cluster forgets the other servers. The list keeps their names for the remaining steps.
  const servers = [
    ...survivors.map(({ destination, facts }) => ({ destination, name: facts.machine?.name })),
    ...known.servers.filter((server) => lost.includes(server.name ?? "")),
  ];
  await writeServerList(choice.folder, { ...known, caHash: caHashOf(kept.facts), servers });
  for (const { destination } of stopped)
    await (
      await pool.connect(destination)
    ).runScript("stop Sagong", STOP_SERVICE, { changes: true });
  await progress.step(`Continuing with ${name} alone`, async () => {
    const ssh = await pool.connect(kept.destination);
    await ssh.runScript("continue alone", `${COMMON}${CONTINUE_SERVICE_ALONE}`, { changes: true });
    await waitForMachine(ssh);
  });
  return others;
}

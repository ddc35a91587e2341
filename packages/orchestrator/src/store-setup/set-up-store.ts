/**
 * The actions of `sagong store setup`. An action changes the running store first and the folder
 * afterwards, so that the same command completes an interrupted one.
 */
import { join, resolve } from "node:path";
import { errorText, quoteIfNeeded, unreachable } from "@sagong/base";
import { ClusterService, type EtcdClient, type Member } from "@sagong/kv/client";
import { ClusterError } from "../layout/options.ts";
import { addMember, promoteMember } from "../machine/join-store.ts";
import { removeMember } from "../machine/remove-machine.ts";
import type { StepDependencies } from "../step-dependencies.ts";
import { addClientUser, deleteClientUser } from "./client-users.ts";
import { clientFolder, memberFolder, SetupFolder } from "./setup-folder.ts";
import { hostsOf, peerUrlOf, ROOT, type SetupRecord } from "./setup-record.ts";

/** Hosts and names have passed `parseHost()` and `parseClientName()`. */
export type SetupRequest =
  | { readonly kind: "write"; readonly hosts: readonly string[]; readonly isRenewed: boolean }
  | { readonly kind: "client"; readonly name: string; readonly prefixes: readonly string[] }
  | { readonly kind: "revoke"; readonly name: string }
  | { readonly kind: "add" | "remove"; readonly host: string };

interface Setup extends StepDependencies {
  /** The folder as the user has typed it. */
  readonly dir: string;
  readonly folder: SetupFolder;
  readonly record: SetupRecord;
}

const MEMBER_COUNTS: readonly number[] = [1, 3, 5, 7];
const ANSWER_MS = 10_000;

/** Resolves with the text for the user. Rejects with `ClusterError` or an error of the store. */
export async function setUpStore(
  dir: string,
  request: SetupRequest,
  dependencies: StepDependencies,
): Promise<string> {
  const hosts = request.kind === "write" ? request.hosts : [];
  if (!SetupFolder.exists(dir)) checkFirstHosts(dir, hosts);
  using folder = await SetupFolder.open(resolve(dir), dependencies);
  if (!SetupFolder.exists(dir)) await folder.create(hosts);
  const setup = { ...dependencies, dir, folder, record: folder.read() };
  switch (request.kind) {
    case "write":
      return await writeFolders(setup, hosts, request.isRenewed);
    case "client":
      return await addClient(setup, request.name, request.prefixes);
    case "revoke":
      return await revokeClient(setup, request.name);
    case "add":
      return await addHost(setup, request.host);
    case "remove":
      return await removeHost(setup, request.host);
    default:
      return unreachable(request, "request");
  }
}

function checkFirstHosts(dir: string, hosts: readonly string[]): void {
  if (hosts.length === 0) {
    throw new ClusterError(
      `${dir} has no store. Name the servers of a new one (sagong store setup HOST...), or its folder with --dir`,
    );
  }
  if (new Set(hosts).size === hosts.length && MEMBER_COUNTS.includes(hosts.length)) return;
  throw new ClusterError(
    `The hosts are ${hosts.join(" ")}, expected 1, 3, 5 or 7 different ones. An even number survives no more failures than one member less`,
  );
}

async function writeFolders(
  setup: Setup,
  hosts: readonly string[],
  isRenewed: boolean,
): Promise<string> {
  const { dir, folder, record } = setup;
  const known = hostsOf(record);
  if (hosts.length > 0 && hosts.toSorted().join() !== known.toSorted().join()) {
    throw new ClusterError(
      `${dir} has the members ${known.join(" ")}. Change them with --add and --remove, or set up another store with --dir`,
    );
  }
  await folder.write(record, isRenewed);
  if (folder.issued.size === 0) return `No certificate in ${dir} needs a renewal.\n`;
  const copies = record.clients
    .filter((name) => folder.issued.has(clientFolder(name)))
    .map((name) => `Copy ${join(dir, clientFolder(name))} to its client again.\n`);
  return `Wrote new certificates to ${dir}. Keep this folder secret, and keep a copy of it.
${installHint(dir, known)}${copies.join("")}To use the store:
  . ${pathWord(dir, clientFolder(ROOT), "env")}
`;
}

async function addClient(setup: Setup, name: string, prefixes: readonly string[]): Promise<string> {
  const { dir, folder, record } = setup;
  if (name === ROOT) {
    const admin = join(dir, clientFolder(ROOT));
    throw new ClusterError(`${ROOT} is the administrator in ${admin}. Choose another name`);
  }
  const rights = await withStore(setup, (store) => addClientUser(store, name, prefixes));
  await folder.write({ ...record, clients: [...new Set([...record.clients, name])] });
  return `Wrote ${join(dir, clientFolder(name))}. Rights of ${name}: ${rights.join(", ") || "no keys"}.\n`;
}

async function revokeClient(setup: Setup, name: string): Promise<string> {
  const { dir, folder, record } = setup;
  checkKnown("client", name, [ROOT, ...record.clients]);
  if (name !== ROOT) await withStore(setup, (store) => deleteClientUser(store, name));
  folder.retire(clientFolder(name));
  await folder.write({ ...record, clients: record.clients.filter((one) => one !== name) });
  const result =
    name === ROOT
      ? `${join(dir, clientFolder(ROOT))} has a new certificate`
      : `${name} has lost its rights`;
  return `${result}. Members refuse its old certificates after the next step.\n${installHint(dir, hostsOf(record))}`;
}

/** The first call adds a learner, which cannot endanger the majority. The second call lets it vote. */
async function addHost(setup: Setup, host: string): Promise<string> {
  const { dir, folder, record } = setup;
  const peerUrl = peerUrlOf(host);
  const votes = await withStore(setup, async (store, members) => {
    const member = members.find(({ peerUrls }) => peerUrls.includes(peerUrl));
    if (!member) await addMember(store, { name: host, peerUrl }, setup);
    // A member has no name until it has started.
    if (!member?.name) return member?.isLearner === false;
    await promoteMember(store, peerUrl, setup);
    return true;
  });
  const { members, learners } = withoutHost(record, host);
  if (votes) {
    await folder.write({ ...record, members: [...new Set([...record.members, host])], learners });
    return `${host} is a voting member. The env files have the new endpoints.\n`;
  }
  await folder.write({ ...record, members, learners: [...learners, host] });
  return `${host} is a member without a vote.\n${installHint(dir, [host])}Then repeat this command to let it vote.\n`;
}

async function removeHost(setup: Setup, host: string): Promise<string> {
  const { dir, folder, record } = setup;
  checkKnown("member", host, hostsOf(record));
  const rest = withoutHost(record, host);
  if (rest.members.length === 0)
    throw new ClusterError(`Cannot remove ${host}: it is the last voting member`);
  await withStore({ ...setup, record: rest }, async (store, members) => {
    const member = members.find(({ peerUrls }) => peerUrls.includes(peerUrlOf(host)));
    if (member) await removeMember({ id: member.id, name: host }, { store }, setup);
  });
  folder.retire(memberFolder(host));
  await folder.write(rest);
  return `${host} is removed. Members refuse its certificates after the next step.\n${installHint(dir, hostsOf(rest))}`;
}

async function withStore<T>(
  { folder, record, signal }: Setup,
  work: (store: EtcdClient, members: readonly Member[]) => Promise<T>,
): Promise<T> {
  const store = folder.connect(record);
  try {
    const { members } = await store
      .call(
        ClusterService.methods.memberList,
        { linearizable: true },
        { signal, timeoutMs: ANSWER_MS },
      )
      .catch((cause: unknown) => {
        throw new ClusterError(
          `This step needs the running store at ${record.members.join(" ")}: ${errorText(cause)}. sagong doctor checks the members`,
          { cause },
        );
      });
    return await work(store, members);
  } finally {
    await store.close();
  }
}

function withoutHost(record: SetupRecord, host: string): SetupRecord {
  return {
    ...record,
    members: record.members.filter((one) => one !== host),
    learners: record.learners.filter((one) => one !== host),
  };
}

function checkKnown(kind: string, name: string, known: readonly string[]): void {
  if (known.includes(name)) return;
  throw new ClusterError(`There is no ${kind} ${name}, expected one of ${known.join(" ")}`);
}

function installHint(dir: string, hosts: readonly string[]): string {
  const lines = hosts.map(
    (host) => `  sh ${pathWord(dir, memberFolder(host), "install.sh")} root@${host}\n`,
  );
  return `To install:\n${lines.join("")}`;
}

function pathWord(...parts: readonly string[]): string {
  return quoteIfNeeded(join(...parts));
}

/**
 * Opens the cluster to which a project is deployed: that of its servers, through an ssh tunnel, or
 * without servers that of the current kubeconfig.
 */
import type { Io } from "@sagong/base/terminal";
import {
  findKubeconfig,
  type Kubeconfig,
  KubeconfigError,
  RestConnection,
  ConnectionError,
} from "@sagong/client/rest";
import {
  CommandError,
  CommandErrors,
  type ConnectionFlags,
  openSession,
  printContext,
  type Session,
  withImpersonation,
} from "@sagong/client/session";
import { commandContext } from "@sagong/orchestrator/parts";
import { explainStoppedCluster } from "../../project/stopped-cluster.ts";
import { findAuthor } from "../../project/find-author.ts";
import { findBlockedPorts } from "./blocked-ports.ts";
import { withReinstalled, withReplacement } from "./lost-servers.ts";
import { type NamedServer, parseNamedServer } from "./named-server.ts";
import { type ApiTunnel, openApiTunnel } from "./open-api-tunnel.ts";
import { prepareFailover } from "./prepare-failover.ts";
import { provePodPath } from "./prove-path.ts";
import { listWarnings, offerSecurity, rememberCluster } from "./remember-cluster.ts";
import { readServerList, type ServerList, serverListPath } from "./server-list.ts";
import { ServerPool } from "./server-pool.ts";
import type { SetUpChoice } from "./set-up-servers.ts";
import { shareServers } from "./share-servers.ts";
import { setAdmission } from "./start-machine.ts";
import { type Survey, type SurveyContext, surveyServers } from "./survey-servers.ts";

export interface TargetChoice extends SetUpChoice {
  /** Servers from the command line. See `parseNamedServer()`. */
  readonly servers: readonly string[];
  /** `kubeconfig` and `context` choose another cluster than that of the remembered servers. */
  readonly flags: Partial<ConnectionFlags> & {
    /** A server through which to reach the cluster. It is never installed. */
    readonly via?: string | undefined;
  };
  /** Namespace of the session. `flags.namespace` overrides it. Default: that of the kubeconfig. */
  readonly namespace?: string | undefined;
  /** Whether servers may be installed and joined. */
  readonly mayInstall: boolean;
}

export interface Target {
  /** Its signal is also aborted when the ssh connection is cut. */
  readonly session: Session;
  /** Node names of the project's servers. Empty for the cluster of a kubeconfig. */
  readonly servers: readonly string[];
  /** Replaces an error by its cause, if ssh has lost the connection. Returns other errors unchanged. */
  explain(error: unknown): Promise<unknown>;
  close(): Promise<void>;
}

interface ChosenServers {
  readonly known: ServerList;
  readonly named: readonly NamedServer[];
}

/** Rejects with `CommandError`, or with an error of the API client. */
export async function openTarget(choice: TargetChoice, io: Io): Promise<Target> {
  const found = findCluster(choice, io);
  if ("named" in found) return openServers(choice, found, io);
  printContext(found, io);
  if (!found.sshServers) return connect(found, choice, io);
  const tunnel = await openApiTunnel(found, io);
  return connectThrough(tunnel, choice, io).catch(async (error: unknown) => {
    await tunnel.ssh.close();
    throw error;
  });
}

/** Throws if the choice leads to no cluster. Opens no connection. */
export function checkTarget(choice: TargetChoice, io: Io): void {
  findCluster(choice, io);
}

/** Throws `CommandError`. Both lists are empty for the cluster of a kubeconfig. */
export function chooseServers(choice: TargetChoice): ChosenServers {
  const { kubeconfig, context, via } = choice.flags;
  const named = [...choice.servers, ...(via === undefined ? [] : [via])].map(parseNamedServer);
  const hasKubeconfig = kubeconfig !== undefined || context !== undefined;
  if (hasKubeconfig && named.length > 0)
    throw new CommandError("expected either servers, or --kubeconfig and --context");
  if (choice.replace !== undefined && choice.servers.length !== 1)
    throw new CommandError(
      `--replace ${choice.replace}: expected one new server, such as root@HOST, found ${choice.servers.length}`,
    );
  return { named, known: hasKubeconfig ? { servers: [] } : chooseServerList(choice) };
}

function findCluster(choice: TargetChoice, { env }: Io): ChosenServers | Kubeconfig {
  const { kubeconfig, context } = choice.flags;
  const hasKubeconfig = kubeconfig !== undefined || context !== undefined;
  const { known, named } = chooseServers(choice);
  if (named.length > 0 || known.servers.length > 0) return { known, named };
  if (choice.upgradeServers || choice.secure)
    throw new CommandError(
      `${choice.secure ? "--secure" : "--upgrade-servers"}: expected servers, found none`,
    );
  try {
    return findKubeconfig({ kubeconfig, context, as: choice.flags.as, env });
  } catch (error) {
    if (hasKubeconfig || !(error instanceof KubeconfigError)) throw error;
    if (!choice.mayInstall)
      throw new KubeconfigError(
        `${error.message}\nIf the project has servers, name one of them: add --via root@HOST`,
      );
    throw new CommandError(
      `this project has no servers yet. Name one: sagong deploy root@HOST\nAn existing cluster needs a kubeconfig instead. ${error.message}`,
    );
  }
}

export function chooseServerList({
  folder,
  environment,
  servers,
  replace,
  flags,
}: Pick<TargetChoice, "folder" | "environment" | "servers" | "replace"> &
  Partial<Pick<TargetChoice, "flags">>): ServerList {
  const own = readServerList(folder, environment);
  // A replacement belongs to the cluster that the environment uses already.
  const isNamed = flags?.via !== undefined || (servers.length > 0 && replace === undefined);
  const isOwn = own.servers.length > 0 || isNamed;
  return isOwn ? own : readServerList(folder);
}

async function openServers(
  choice: TargetChoice,
  { known, named }: ChosenServers,
  io: Io,
): Promise<Target> {
  const { folder, mayInstall, flags } = choice;
  const pool = new ServerPool(io);
  const context = { ...commandContext(io), pool };
  try {
    let survey = await surveyServers(known, { named, resumes: mayInstall }, context);
    if (survey.added.some(({ destination }) => destination === flags.via?.split("=")[0]))
      throw new CommandError(
        `--via is ${flags.via}, expected a server of the cluster, found an empty one`,
      );
    if (mayInstall) {
      survey = await changeServers(survey, choice, context).catch((error: unknown) => {
        throw withResumeAdvice(error, readServerList(folder, known.environment));
      });
    }
    const { cluster, list } = survey;
    if (!cluster)
      throw new CommandError("the servers have no cluster yet: run `sagong deploy` first");
    const { ssh, access, nodes } = cluster;
    // A server that is down would delay each command.
    const peers = nodes.flatMap(({ name, address, isControlPlane, isReady }) => {
      const destination = list.servers.find((server) => server.name === name)?.destination;
      return isControlPlane && address && (isReady || mayInstall)
        ? { name, address, destination }
        : [];
    });
    const blocked = await findBlockedPorts(cluster, { peers, isThorough: mayInstall }, pool);
    await pool.close(ssh);
    if (mayInstall) await prepareFailover(cluster, io);
    if (mayInstall) await shareServers(cluster, list, io);
    const say = (warning: string): void => io.err(`Warning: ${warning}\n`);
    for (const warning of [...blocked, ...listWarnings(cluster, list)]) say(warning);
    const offer = mayInstall ? offerSecurity(cluster, list) : undefined;
    if (offer !== undefined) io.out(`${offer}\n`);
    const isShared = list.environment !== choice.environment;
    const namespace = isShared
      ? undefined
      : (flags.namespace ?? choice.namespace ?? access.namespace);
    const path = await rememberCluster(cluster, list, { folder, namespace, say });
    // The history then names the person. A header takes only ASCII.
    const { author } = await findAuthor(folder, io);
    const person = { name: encodeURI(author), groups: ["system:masters"] };
    const impersonated = flags.as === undefined ? person : undefined; // `--as` must not inherit the group.
    const target = await connectThrough(
      { ssh, access: { ...access, path, impersonated } },
      choice,
      io,
    );
    return { ...target, servers: nodes.map(({ name }) => name) };
  } catch (error) {
    await pool.close();
    throw error;
  }
}

async function changeServers(
  found: Survey,
  choice: TargetChoice,
  context: SurveyContext,
): Promise<Survey> {
  const { replace, secure, upgradeServers } = choice;
  const { cluster, resumed } = found;
  for (const { destination, address } of resumed) {
    if (!cluster || address === undefined || address === cluster.address) continue;
    await setAdmission({ address, isAdmitted: false }, cluster, context.io);
    // `--secure` may be the cure of a broken path, and proves the new one.
    if (!secure) await provePodPath(await context.pool.connect(destination), cluster.ssh);
  }
  const [named] = choice.servers.map(parseNamedServer);
  const chosen =
    replace !== undefined && named ? withReplacement(found, replace, named.destination) : found;
  const survey = await withReinstalled(chosen, context);
  const isOptional = found.added.length === 0 && !secure && !upgradeServers;
  if (isOptional && survey.added.length === 0) return survey;
  const { setUpServers } = await import("./set-up-servers.ts"); // Most commands install nothing.
  return setUpServers(survey, { ...choice, isOptional }, context);
}

function withResumeAdvice(error: unknown, list: ServerList): unknown {
  const isUnfinished = list.servers.some(({ name }) => name === undefined);
  if (!isUnfinished || !(error instanceof CommandError || error instanceof CommandErrors))
    return error;
  const advice = `repeat the command to continue, or remove the server from ${serverListPath(list)}`;
  return new CommandErrors([error, new CommandError(`a server is unfinished: ${advice}`)]);
}

export async function connectThrough(
  { ssh, access }: ApiTunnel,
  choice: TargetChoice,
  io: Io,
): Promise<Target> {
  const target = await connect(access, choice, io, AbortSignal.any([io.signal, ssh.lost]));
  return {
    ...target,
    explain: async (error) => {
      if (error instanceof ConnectionError) await ssh.waitForCut();
      return ssh.lost.aborted ? (ssh.lost.reason as unknown) : error;
    },
    close: () => target.close().finally(() => ssh.close()),
  };
}

async function connect(
  found: Kubeconfig,
  choice: TargetChoice,
  io: Io,
  signal: AbortSignal = io.signal,
): Promise<Target> {
  const config = withImpersonation(found, choice.flags);
  const { namespace = choice.namespace } = choice.flags;
  const connection = new RestConnection(config, { statusLine: io.statusLine });
  try {
    return {
      session: await openSession(connection, config, { io, signal, namespace }),
      servers: [],
      explain: (error) => Promise.resolve(error),
      close: () => Promise.resolve(connection.close()),
    };
  } catch (error) {
    connection.close();
    throw explainStoppedCluster(error, config, io.env) ?? error;
  }
}

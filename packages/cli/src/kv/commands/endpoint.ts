/**
 * `sagong kv endpoint …`: queries each member separately. Members that do not answer are listed on
 * standard error, and affect the exit code. Members that answer are still shown.
 */
import { RpcError, StatusCode } from "@sagong/rpc";
import { type EtcdClient, isEtcdError } from "@sagong/kv/client";
import { encodeUtf8 } from "@sagong/base";
import type { Command as Program } from "commander";
import { errorMessage } from "../error-message.ts";
import { KV_EXIT, KvError } from "../kv-error.ts";
import { alarmName } from "../printers/enum-names.ts";
import type { EndpointHash, EndpointHealth, EndpointStatus } from "../printers/results.ts";
import type { Session, WithSession } from "../session.ts";
import { parseIntegerFlag } from "../text/integer.ts";
import { expectWords } from "./add-command.ts";
import { makeCommandGroup } from "./group.ts";

export interface EndpointFlags {
  readonly cluster?: true;
}

export function addEndpointCommands(program: Program, withSession: WithSession): void {
  const group = addClusterFlag(makeCommandGroup(program.command("endpoint"), "sagong kv endpoint"))
    .description("Show the state of each member.")
    .usage("<command>")
    .addHelpText("after", EXAMPLES);
  const add = (
    command: Program,
    run: (session: Session, endpoints: readonly string[], command: Program) => Promise<void>,
  ): void => {
    addClusterFlag(command)
      .usage("[flags]")
      .argument("[words...]")
      .addHelpText("after", EXAMPLES)
      .action((words: readonly string[], flags: EndpointFlags) =>
        withSession(async (session) => {
          expectWords(words, 0, `endpoint ${command.name()} command does not accept argument`);
          const isCluster = flags.cluster ?? group.opts<EndpointFlags>().cluster ?? false;
          await run(session, await endpointsOf(session, isCluster), command);
        }),
      );
  };
  const statusDescription =
    "Show for each member: endpoint, ID, version, size, is leader, is learner, raft term, raft " +
    "index, applied index, errors.";
  add(group.command("status").description(statusDescription), status);
  add(program.command("status").description("The same as endpoint status."), status);
  add(
    group
      .command("health")
      .description("Check which members are healthy, by reading a key from each."),
    health,
  );
  add(
    group
      .command("hashkv")
      .description(
        "Show each member's hash of the keys and their history. The hashes must be equal.",
      )
      .option("--rev <revision>", "revision up to which keys are hashed; 0: the latest", "0"),
    hashKv,
  );
}

export function addClusterFlag(command: Program): Program {
  return command.option("--cluster", "use all members of the cluster, not only --endpoints");
}

/** The given endpoints, or the endpoints of all members in their cluster. */
export async function endpointsOf(
  session: Session,
  isCluster: boolean,
): Promise<readonly string[]> {
  if (!isCluster) return await session.endpoints();
  const client = await session.client();
  const { members } = await client.memberList(session.callOptions).catch((error: unknown) => {
    // Here etcdctl has no exit code of its own for a failed login.
    throw isEtcdError(error, "authFailed")
      ? new KvError(KV_EXIT.failure, errorMessage(error))
      : error;
  });
  const urls = new Set(members.flatMap(({ clientUrls }) => clientUrls));
  return [...urls];
}

async function status(session: Session, endpoints: readonly string[]): Promise<void> {
  const print = session.printer("endpoint status");
  const { answers, lastError } = await queryEndpoints<EndpointStatus>(session, endpoints, {
    what: "status",
    ask: async (client, endpoint) => ({
      endpoint,
      status: await client.status(session.callOptions),
    }),
  });
  print(answers);
  if (lastError !== undefined) {
    throw new KvError(KV_EXIT.failure, lastError, { isPrinted: false });
  }
}

async function hashKv(
  session: Session,
  endpoints: readonly string[],
  command: Program,
): Promise<void> {
  const revision = parseIntegerFlag("rev", command.opts<{ readonly rev: string }>().rev);
  const print = session.printer("endpoint hashkv");
  const { answers, lastError } = await queryEndpoints<EndpointHash>(session, endpoints, {
    what: "hash",
    ask: async (client, endpoint) => ({
      endpoint,
      response: await client.hashKv({ revision }, session.callOptions),
    }),
  });
  print(answers);
  if (lastError !== undefined) throw new KvError(KV_EXIT.failure, lastError);
}

/** Queries all endpoints in parallel. Answers have the order of `endpoints`; errors go to standard error. */
async function queryEndpoints<T>(
  session: Session,
  endpoints: readonly string[],
  question: {
    readonly what: string;
    readonly ask: (client: EtcdClient, endpoint: string) => Promise<T>;
  },
): Promise<{ readonly answers: readonly T[]; readonly lastError: string | undefined }> {
  const outcomes = await Promise.allSettled(
    endpoints.map(async (endpoint) => question.ask(await session.memberClient(endpoint), endpoint)),
  );
  const answers: T[] = [];
  let lastError: string | undefined;
  for (const [i, outcome] of outcomes.entries()) {
    if (outcome.status === "fulfilled") {
      answers.push(outcome.value);
      continue;
    }
    if (isEtcdError(outcome.reason, "authFailed")) throw outcome.reason;
    lastError = errorMessage(outcome.reason);
    const subject = `the ${question.what} of endpoint ${endpoints[i] ?? ""}`;
    session.io.err(`Failed to get ${subject} (${lastError})\n`);
  }
  return { answers, lastError };
}

async function health(session: Session, endpoints: readonly string[]): Promise<void> {
  const print = session.printer("endpoint health");
  const healths = await Promise.all(endpoints.map((endpoint) => healthOf(session, endpoint)));
  if (session.format === "simple") {
    const unhealthy = healths.filter(({ isHealthy }) => !isHealthy);
    print(healths.filter(({ isHealthy }) => isHealthy));
    for (const { endpoint, error } of unhealthy) {
      session.io.err(`${endpoint} is unhealthy: failed to commit proposal: ${error}\n`);
    }
  } else {
    print(healths);
  }
  if (healths.some(({ isHealthy }) => !isHealthy)) {
    throw new KvError(KV_EXIT.failure, "unhealthy cluster");
  }
}

/** The key that etcdctl reads for its health check. It does not have to exist. */
const HEALTH_KEY = "health";

async function healthOf(session: Session, endpoint: string): Promise<EndpointHealth> {
  const startMs = session.clock.monotonicMs();
  const error = await findHealthError(session, endpoint);
  const tookMs = session.clock.monotonicMs() - startMs;
  return { endpoint, isHealthy: error === "", tookMs, error };
}

/** The reason why the member is unhealthy; "" if it is healthy. */
async function findHealthError(session: Session, endpoint: string): Promise<string> {
  const client = await session.memberClient(endpoint);
  try {
    await client.range({ key: encodeUtf8(HEALTH_KEY) }, session.callOptions);
  } catch (error) {
    // "Permission denied" is also the answer of a working member.
    if (!(error instanceof RpcError) || error.code !== StatusCode.permissionDenied) {
      return errorMessage(error);
    }
  }
  try {
    const { alarms } = await client.alarms(session.callOptions);
    if (alarms.length === 0) return "";
    return `Active Alarm(s): ${alarms.map(({ alarm }) => `${alarmName(alarm)} `).join("")}`;
  } catch (error) {
    return `Unable to fetch the alarm list (${errorMessage(error)})`;
  }
}

const EXAMPLES = `
Examples:
  sagong kv endpoint status --cluster -w table
  sagong kv endpoint health --endpoints 127.0.0.1:2379,127.0.0.1:22379
  sagong kv endpoint hashkv --cluster`;

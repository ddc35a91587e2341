/**
 * `sagong token`: manages bootstrap tokens, with which other machines join the cluster. The
 * commands are those of kubeadm.
 */
import { CONFIG_MAPS, ENDPOINT_SLICES, SECRETS } from "@sagong/api";
import type { ConfigMap, Secret } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { humanDuration } from "@sagong/api/meta";
import { type Command, formatReport, type Io, styleOf } from "@sagong/base/terminal";
import {
  BOOTSTRAP_NAMESPACE,
  BOOTSTRAP_TOKEN_TYPE,
  bootstrapExpiryMs,
  parseBootstrapToken,
} from "@sagong/client/pki";
import { CommandError, type Session } from "@sagong/client/session";
import { API_SERVERS, serversOf } from "@sagong/network/balancer";
import {
  CLUSTER_INFO,
  type ClusterInfo,
  HOST_NETWORK,
  joinCommand,
  KUBEADM_CONFIG,
  KUBELET_CONFIG,
  chooseLiveServer,
  newBootstrapToken,
  OWN_ADDRESS,
  readClusterInfo,
  readSettings,
  tokenSecret,
} from "@sagong/orchestrator/joining";
import { type CommandGroup, runCommandGroup } from "../command-group.ts";
import { printJson, type ReportFlags, reportFormatOption } from "../report-format.ts";
import { goDurationMs, option, switchOption } from "../session/kubectl-flags.ts";
import { objectCommand } from "../session/session.ts";

interface CreateFlags {
  readonly ttl?: number;
  readonly description: string;
  readonly controlPlane: boolean;
  readonly printJoinCommand: boolean;
}

const FORM = "abcdef.0123456789abcdef";

const createToken: Command = objectCommand<CreateFlags>({
  name: "token create",
  writes: true,
  description: "Create a token with which machines join the cluster, and print it.",
  usage: "[TOKEN] [flags]",
  examples: [
    "sagong token create --print-join-command",
    "sagong token create --control-plane --print-join-command",
    `sagong token create ${FORM} --ttl 1h`,
  ],
  options: [
    option(
      "--ttl <duration>",
      "lifetime of the token; 0: it never expires (default: 24h; 2h for the control plane)",
      goDurationMs,
    ),
    option("--description <text>", "description of the token", ""),
    switchOption("--control-plane", "create a token for machines that join the control plane"),
    switchOption("--print-join-command", "print the complete join command for the other machine"),
  ],
  check: (words, { ttl = 0 }) => {
    if (words.length > 1) throw new CommandError(`expected one token, got ${words.length}`);
    if (ttl < 0) throw new CommandError("--ttl: expected 0 or more, such as 24h");
    const [word] = words;
    if (word !== undefined && !parseBootstrapToken(word))
      throw new CommandError(`the bootstrap token "${word}" is not of the form "${FORM}"`);
  },
  run: async (session, [word], { ttl: ttlMs, description, controlPlane, ...flags }) => {
    const token = word ?? newBootstrapToken();
    const place = flags.printJoinCommand ? await fetchJoinInfo(session) : undefined;
    const kind = { isForControlPlane: controlPlane };
    const nowMs = session.clock.wallMs();
    await session.calls.create(SECRETS, tokenSecret(token, { ...kind, ttlMs, description, nowMs }));
    session.io.out(`${place ? joinCommand(place, token, kind) : token}\n`);
  },
});

async function fetchJoinInfo({ calls }: Session): Promise<ClusterInfo> {
  const read = async (key: typeof CLUSTER_INFO | typeof KUBEADM_CONFIG | typeof KUBELET_CONFIG) =>
    (await calls.get(CONFIG_MAPS, key)) as ConfigMap; // The resource determines the type.
  const info = readClusterInfo(await read(CLUSTER_INFO));
  if (!info)
    throw new CommandError("the config map cluster-info in kube-public contains no cluster");
  const { podIps, loadBalancer } = readSettings(
    await read(KUBEADM_CONFIG),
    await read(KUBELET_CONFIG),
  );
  if (podIps === undefined) {
    throw new CommandError(`no other machine can join this cluster: ${HOST_NETWORK}`);
  }
  if (new URL(info.server).hostname === OWN_ADDRESS) {
    throw new CommandError(
      "no other machine can join this cluster: it listens only on its own machine; start it as root with --advertise-address",
    );
  }
  const slice = (await calls.get(ENDPOINT_SLICES, API_SERVERS)) as EndpointSlice; // The resource determines the type.
  // The published server address may belong to the old machine that is being replaced.
  return { ...info, server: chooseLiveServer({ ...info, loadBalancer }, serversOf(slice)) };
}

const COLUMNS = ["TOKEN", "TTL", "EXPIRES", "USAGES", "DESCRIPTION", "EXTRA GROUPS"];

interface ListedToken {
  readonly token: string;
  readonly expires: string | undefined;
  readonly usages: readonly string[];
  readonly description: string;
  readonly extraGroups: readonly string[];
}

const listTokens: Command = objectCommand<ReportFlags>({
  name: "token list",
  description: "List the tokens with which machines can join.",
  usage: "[flags]",
  examples: ["sagong token list"],
  options: [reportFormatOption()],
  run: async ({ calls, clock, io }, _words, { output }) => {
    const { items } = await calls.list(SECRETS, {
      namespace: BOOTSTRAP_NAMESPACE,
      fieldSelector: `type=${BOOTSTRAP_TOKEN_TYPE}`,
    });
    const secrets = items as readonly Secret[]; // The resource determines the type.
    if (output === "json") return printJson(io, { tokens: secrets.map(readToken) });
    const rows = secrets.map((secret) => rowOf(secret, clock.wallMs()));
    if (rows.length > 0) io.out(formatReport([COLUMNS, ...rows], styleOf(io)));
  },
});

function readToken(secret: Secret): ListedToken {
  const text = (key: string): string =>
    Buffer.from(secret.data?.[key] ?? "", "base64").toString("utf8");
  const groups = text("auth-extra-groups");
  return {
    token: `${text("token-id")}.${text("token-secret")}`,
    expires: text("expiration") || undefined,
    usages: ["authentication", "signing"].filter(
      (use) => text(`usage-bootstrap-${use}`) === "true",
    ),
    description: text("description"),
    extraGroups: groups === "" ? [] : groups.split(","),
  };
}

function rowOf(secret: Secret, nowMs: number): readonly string[] {
  const { token, expires = "<never>", usages, description, extraGroups } = readToken(secret);
  const endMs = bootstrapExpiryMs(secret);
  return [
    token,
    endMs === undefined ? "<forever>" : endMs > nowMs ? humanDuration(endMs - nowMs) : "<invalid>",
    expires,
    usages.join(",") || "<none>",
    description || "<none>",
    extraGroups.join(",") || "<none>",
  ];
}

const deleteToken: Command = objectCommand({
  name: "token delete",
  writes: true,
  description:
    "Delete tokens, so that no more machines can join with them. Nodes that have joined are not affected.",
  usage: "TOKEN-ID… [flags]",
  examples: ["sagong token delete abcdef"],
  check: (words) => {
    if (words.length === 0) throw new CommandError('missing argument; expected "abcdef"');
    const wrong = words.find((word) => !parseBootstrapToken(word) && !/^[a-z0-9]{6}$/.test(word));
    if (wrong !== undefined)
      throw new CommandError(
        `"${wrong}" is neither a token nor a token ID, expected an ID such as "abcdef"`,
      );
  },
  run: async ({ calls, io }, words) => {
    for (const word of words) {
      const [id = ""] = word.split(".");
      const key = { namespace: BOOTSTRAP_NAMESPACE, name: `bootstrap-token-${id}` };
      await calls.delete(SECRETS, key, {});
      io.out(`bootstrap token "${id}" deleted\n`);
    }
  },
});

const SUBCOMMANDS: CommandGroup["subcommands"] = {
  create: { run: createToken, about: "create a token, which expires after a day" },
  list: { run: listTokens, about: "list the tokens" },
  delete: { run: deleteToken, about: "delete tokens" },
};

export function tokenCommand(args: readonly string[], io: Io): Promise<number> {
  const group: CommandGroup = {
    name: "sagong token",
    description: "Manage the tokens with which other machines join the cluster (sagong join).",
    usage: "<command> [flags]",
    help: "\nExamples:\n  sagong token create --print-join-command\n  sagong token create --ttl 1h\n  sagong token list\n  sagong token delete abcdef",
    subcommands: SUBCOMMANDS,
    isLikeKubectl: true,
  };
  return runCommandGroup(group, args, io);
}

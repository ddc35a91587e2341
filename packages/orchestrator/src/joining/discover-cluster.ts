/**
 * Discovers the cluster's CA as kubeadm does, given the cluster's address, a bootstrap token and
 * the CA key's hash. Accepts the response only if it is signed with the token and matches the hash.
 */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { CONFIG_MAPS } from "@sagong/api";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import { type Clock, delay, errorText, hasCode, limitJsonDepth } from "@sagong/base";
import { startDeadline } from "@sagong/client/objects";
import type { BootstrapToken } from "@sagong/client/pki";
import { resourcePath } from "@sagong/client/rest";
import { ADMISSION_ADVICE } from "../firewall/allowed-ranges.ts";
import type { WaitDependencies } from "../step-dependencies.ts";
import {
  caCertHash,
  checkSignature,
  CLUSTER_INFO,
  type ClusterInfo,
  readClusterInfo,
} from "./cluster-info.ts";
import { JoinError, UnreachableError } from "./join-error.ts";

export interface DiscoveryOptions {
  /** Address of the API server: `host:port`. */
  readonly endpoint: string;
  /** If undefined, the hashes alone are trusted. A node knows the hashes once it has joined. */
  readonly token?: BootstrapToken | undefined;
  /** Allowed hashes of the CA's key: `sha256:…`. Undefined: every CA that is signed with the token is accepted. */
  readonly hashes?: readonly string[] | undefined;
}

const ANSWER_MS = 5_000;
const MAX_ANSWER_BYTES = 1024 * 1024;
/** Maximum wait for the signature of a new token. */
const SIGNING_MS = 3_000;
const POLL_MS = 200;
/** Tolerated clock skew. Certificates are backdated by this much. */
const MAX_SKEW_MS = 300_000;
const NEW_TOKEN =
  "`sagong token create --print-join-command` on a machine of the cluster creates one";

/** Rejects with `JoinError`, or with `UnreachableError` if the server does not answer. */
export async function discoverCluster(
  { endpoint, token, hashes }: DiscoveryOptions,
  { clock, signal }: WaitDependencies,
): Promise<ClusterInfo> {
  const endMs = clock.monotonicMs() + SIGNING_MS;
  for (;;) {
    const map = await fetchInfo(endpoint, { clock, signal });
    const info = readClusterInfo(map);
    if (!info) throw new JoinError(`Cannot join ${endpoint}: its cluster-info contains no cluster`);
    const hash = caCertHash(info.ca);
    if (hashes && !hashes.includes(hash)) {
      throw new JoinError(
        `Cannot join ${endpoint}: its certificate authority has the hash ${hash}, expected ${hashes.join(" or ")}. This is not the intended cluster`,
      );
    }
    const found = token ? checkSignature(map, token) : "right";
    if (found === "right") return info;
    if (found === "wrong") {
      throw new JoinError(
        `Cannot join ${endpoint}: the secret of token ${token?.id} is wrong; ${NEW_TOKEN}`,
      );
    }
    if (clock.monotonicMs() >= endMs) {
      throw new JoinError(
        `Cannot join ${endpoint}: the cluster has no token ${token?.id}: it has expired, was deleted, or belongs to another cluster; ${NEW_TOKEN}`,
      );
    }
    await delay(clock, POLL_MS, signal);
  }
}

async function fetchInfo(
  endpoint: string,
  { clock, signal }: WaitDependencies,
): Promise<ConfigMap> {
  using limit = startDeadline(clock, { ms: ANSWER_MS, signal });
  const url = `https://${endpoint}${resourcePath(CONFIG_MAPS, CLUSTER_INFO)}`;
  // The server's CA is not known yet. Therefore the content is verified by its signature.
  const request = httpsRequest(url, {
    rejectUnauthorized: false,
    agent: false,
    headers: { accept: "application/json" },
    signal: limit.signal,
  });
  request.end();
  try {
    const [answer] = (await once(request, "response")) as [IncomingMessage]; // Node emits the event with this type.
    const text = await textOf(answer);
    checkClockSkew(endpoint, answer, clock);
    if (answer.statusCode !== 200) throw discoveryError(endpoint, answer.statusCode ?? 0);
    return JSON.parse(limitJsonDepth(text)) as ConfigMap; // Its signature is verified later.
  } catch (error) {
    if (signal.aborted || error instanceof JoinError) throw error;
    throw new UnreachableError(
      `Cannot reach ${endpoint}: ${describeFailure(error, limit.hasPassed())}`,
      {
        cause: error,
      },
    );
  }
}

async function textOf(answer: IncomingMessage): Promise<string> {
  let text = "";
  answer.setEncoding("utf8");
  for await (const part of answer) {
    text += part;
    if (text.length > MAX_ANSWER_BYTES) throw new Error("its response is too long");
  }
  return text;
}

function checkClockSkew(endpoint: string, { headers }: IncomingMessage, clock: Clock): void {
  const theirs = Date.parse(headers.date ?? "");
  const aheadMs = clock.wallMs() - theirs;
  if (Number.isNaN(theirs) || Math.abs(aheadMs) <= MAX_SKEW_MS) return;
  const minutes = Math.round(Math.abs(aheadMs) / 60_000);
  throw new JoinError(
    `Cannot join ${endpoint}: this machine's clock is ${minutes} minutes ${aheadMs > 0 ? "ahead of" : "behind"} the cluster's, so certificates would not be valid; synchronize both clocks (NTP), and join again`,
  );
}

function discoveryError(endpoint: string, status: number): JoinError {
  const what =
    status === 404
      ? "the cluster has no cluster-info; `sagong start` and kubeadm create it"
      : status === 401
        ? "its API server refuses requests without a user (--anonymous-auth=false), but a new machine needs cluster-info; allow this path with --authentication-config, or join at another machine"
        : `it does not show its cluster-info (HTTP status ${status}), expected an API server of Sagong or kubeadm`;
  return new JoinError(`Cannot join ${endpoint}: ${what}`);
}

function describeFailure(error: unknown, isLate: boolean): string {
  if (isLate) {
    return `no answer within ${ANSWER_MS / 1_000} s; is the machine on, and does a firewall let this port through? ${ADMISSION_ADVICE}`;
  }
  const known = OBSTACLES.find(([codes]) => codes.some((code) => hasCode(error, code)));
  return known?.[1] ?? errorText(error);
}

const OBSTACLES: readonly (readonly [codes: readonly string[], why: string])[] = [
  [
    ["ECONNREFUSED"],
    "no program listens there; is the cluster running, with `--network=pods` and this address as `--advertise-address`?",
  ],
  [["EHOSTUNREACH", "ENETUNREACH"], "there is no route from this machine; check `ip route`"],
  [["ENOTFOUND", "EAI_AGAIN"], "the name is unknown; try the machine's IP address"],
];

/**
 * Delegates a component's authentication and authorization to the API server, as kubelets and
 * kube-schedulers do. Clients present a cluster certificate or a bearer token, such as Prometheus'
 * service account token.
 */
import { createHash } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { TLSSocket } from "node:tls";
import type { User } from "@sagong/api";
import { DecisionCache, isAdmin, userOfCertificate } from "@sagong/api/access";
import type { SubjectAccessReviewSpec } from "@sagong/api/gen/authorization-v1";
import { SUBJECT_ACCESS_REVIEW, TOKEN_REVIEW } from "@sagong/api/kinds";
import { BoundedMap, type Clock } from "@sagong/base";
import { peerIdentityOf } from "@sagong/rpc";
import type { ObjectClient } from "../object-client.ts";

export interface DelegatedAccessDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
}

/** The path or resource that a user requests. */
export type AccessRequest = Pick<
  SubjectAccessReviewSpec,
  "resourceAttributes" | "nonResourceAttributes"
>;

/**
 * Cache times of decisions, like the kubelet's --authorization-webhook-cache-authorized-ttl and
 * --authorization-webhook-cache-unauthorized-ttl.
 */
const DECISION_TIMES = { allowedMs: 300_000, refusedMs: 30_000 };
/** Like the kubelet's --authentication-token-webhook-cache-ttl. */
const TOKEN_TTL_MS = 120_000;
const TOKENS_MAX = 1_024;

export class DelegatedAccess {
  readonly #client: ObjectClient;
  readonly #clock: Clock;
  readonly #decisions: DecisionCache;
  /** Users by the hash of their token, oldest first. */
  readonly #users = new BoundedMap<
    string,
    { readonly user: User | undefined; readonly endMs: number }
  >(TOKENS_MAX);

  constructor({ client, clock }: DelegatedAccessDependencies) {
    this.#client = client;
    this.#clock = clock;
    this.#decisions = new DecisionCache(DECISION_TIMES, { clock });
  }

  /** Returns undefined for an anonymous client, and for one whose token is not valid. */
  async userOf({ socket, headers }: IncomingMessage): Promise<User | undefined> {
    const identity = socket instanceof TLSSocket ? peerIdentityOf(socket) : undefined;
    if (identity) return userOfCertificate(identity);
    const token = /^bearer +(\S+)$/i.exec(headers.authorization?.trim() ?? "")?.[1];
    return token === undefined ? undefined : this.#userOfToken(token);
  }

  /** Rejects with `ApiError` if the API server cannot decide. */
  async allows(user: User, asked: AccessRequest): Promise<boolean> {
    if (isAdmin(user)) return true;
    const { name, groups, uid, extra } = user;
    const spec = { user: name, groups, uid, extra, ...asked };
    const question = JSON.stringify(spec);
    const known = this.#decisions.find(question);
    if (known) return known.verdict === "allow";
    const { status } = await this.#client.create(SUBJECT_ACCESS_REVIEW, { metadata: {}, spec });
    const verdict = status?.allowed ? "allow" : "none";
    return this.#decisions.keep(question, { verdict, reason: "" }).verdict === "allow";
  }

  async #userOfToken(token: string): Promise<User | undefined> {
    const key = createHash("sha256").update(token).digest("base64");
    const known = this.#users.get(key);
    if (known && known.endMs > this.#clock.monotonicMs()) return known.user;
    const review = { metadata: {}, spec: { token } };
    const { status } = await this.#client.create(TOKEN_REVIEW, review);
    const { username: name = "", groups = [], uid, extra } = status?.user ?? {};
    const user = status?.authenticated && name !== "" ? { name, groups, uid, extra } : undefined;
    this.#users.set(key, { user, endMs: this.#clock.monotonicMs() + TOKEN_TTL_MS });
    return user;
  }
}

/**
 * The controller's state in kube-system: the account's key, the open and past orders, and the
 * challenges. An instance serves one pass of the controller. Each write requires the version that
 * was read, so a former leader cannot order a certificate twice.
 */
import { createPrivateKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { CONFIG_MAPS, ifFound, type KubeObject, type Resource, SECRETS } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { ConfigMap, Secret } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import { ACME_CHALLENGES, findAcmeHost, formatAcmeHost } from "../annotations/index.ts";
import type { PastOrder } from "./order-limits.ts";
import type { Attempt } from "./plan.ts";

const ACCOUNT = { namespace: "kube-system", name: "acme-account" } as const;
const ORDERS = { namespace: "kube-system", name: "acme-orders" } as const;

export interface OrderBook {
  /** Attempts by the key of their secret. */
  readonly attempts: Readonly<Record<string, Attempt | undefined>>;
  /** Oldest first. */
  readonly history: readonly PastOrder[];
}

export class AcmeStore {
  readonly #client: ObjectClient;
  #orders: Secret;
  #challenges: ConfigMap;
  #book: OrderBook;

  private constructor(client: ObjectClient, orders: Secret, challenges: ConfigMap) {
    this.#client = client;
    this.#orders = orders;
    this.#challenges = challenges;
    const text = Buffer.from(orders.data?.["orders.json"] ?? "", "base64").toString();
    // Only this controller writes the secret.
    this.#book = text === "" ? { attempts: {}, history: [] } : (JSON.parse(text) as OrderBook);
  }

  static async read(client: ObjectClient): Promise<AcmeStore> {
    const orders = await ifFound(client.get(SECRETS, ORDERS));
    const challenges = await ifFound(client.get(CONFIG_MAPS, ACME_CHALLENGES));
    return new AcmeStore(
      client,
      orders ?? { metadata: ORDERS },
      challenges ?? { metadata: ACME_CHALLENGES },
    );
  }

  get book(): OrderBook {
    return this.#book;
  }

  /** Namespaces by host. */
  get owners(): ReadonlyMap<string, string> {
    const { data = {} } = this.#challenges;
    return new Map(
      Object.keys(data).map((host) => [host, findAcmeHost(data, host)?.namespace ?? ""]),
    );
  }

  async saveBook(book: OrderBook): Promise<void> {
    const text = JSON.stringify(book);
    if (text === JSON.stringify(this.#book)) return;
    const data = { "orders.json": toBase64(text) };
    this.#orders = await createOrUpdate(this.#client, SECRETS, { ...this.#orders, data });
    this.#book = book;
  }

  /** Undefined removes the attempt. */
  saveAttempt(
    key: string,
    attempt: Attempt | undefined,
    history: OrderBook["history"] = this.#book.history,
  ): Promise<void> {
    return this.saveBook({ attempts: { ...this.#book.attempts, [key]: attempt }, history });
  }

  /** Publishes the hosts' owners, and the answers for the owners' open orders. */
  async publishChallenges(owners: ReadonlyMap<string, string> = this.owners): Promise<void> {
    const attempts = Object.entries(this.#book.attempts);
    const entries = [...owners].map(([host, namespace]) => {
      const answers = attempts
        .filter(([key]) => key.startsWith(`${namespace}/`))
        .flatMap(([, attempt]) => Object.entries(attempt?.order?.answers ?? {}))
        .flatMap(([name, answer]) => (name === host ? answer : []));
      return [host, formatAcmeHost({ namespace, answers })] as const;
    });
    const data = Object.fromEntries(entries);
    if (equalTrees(data, this.#challenges.data ?? {})) return;
    const changed = { ...this.#challenges, data };
    this.#challenges = await createOrUpdate(this.#client, CONFIG_MAPS, changed);
  }

  /** Creates the key if the cluster has none. One key serves all authorities. */
  async openAccountKey(): Promise<KeyObject> {
    const { data } =
      (await ifFound(this.#client.get(SECRETS, ACCOUNT))) ??
      (await this.#client.create(SECRETS, {
        metadata: ACCOUNT,
        data: { "key.pem": toBase64(newPrivateKey()) },
      }));
    return createPrivateKey(Buffer.from(data?.["key.pem"] ?? "", "base64"));
  }
}

/** An ECDSA key in PEM format. */
export function newPrivateKey(): string {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  return privateKey.export({ type: "pkcs8", format: "pem" }).toString();
}

export function toBase64(text: string): string {
  return Buffer.from(text).toString("base64");
}

/** Rejects if the object was created or changed since it was read. */
export function createOrUpdate<T extends KubeObject>(
  client: ObjectClient,
  resource: Resource<T>,
  object: T,
): Promise<T> {
  return object.metadata.resourceVersion === undefined
    ? client.create(resource, object)
    : client.update(resource, object);
}

/**
 * Orders and renews the certificates of ingresses and gateways by ACME, with HTTP-01 challenges.
 * One pass handles all certificates, because they share hosts and rate limits.
 *
 * A1 An order is recorded before it is sent, so limits and back-off hold across restarts.
 * A2 A challenge is stored before the authority is asked to check it. The ingress reads it from there.
 * A3 Only secrets that still hold this controller's certificate are changed.
 * A4 Without the ConfigMap of settings, no authority is contacted, and only events are written.
 */
import { once } from "node:events";
import {
  CONFIG_MAPS,
  GATEWAY_CLASSES,
  GATEWAYS,
  HTTP_ROUTES,
  ifFound,
  INGRESS_CLASSES,
  INGRESSES,
  keyOf,
  keyText,
  type KubeObject,
  SECRETS,
} from "@sagong/api";
import { CONTROLLER_NAME, isOurIngress } from "@sagong/api/kinds";
import { errorText, type Labels } from "@sagong/base";
import type { Controller, ControllerContext, WorkQueue } from "@sagong/client/controller";
import {
  ACME_DISABLED,
  ACME_REASONS,
  ACME_SETTINGS,
  asksForAcme,
  parseAcmeSettings,
  readIssuedCertificate,
} from "../annotations/index.ts";
import type { AddOnAccount } from "../roles.ts";
import { AcmeStore, type OrderBook } from "./acme-store.ts";
import { CertificateEvents, REPEAT_MS } from "./certificate-events.ts";
import { CertificateIssuer, type IssuerTask } from "./certificate-issuer.ts";
import { pruneHistory } from "./order-limits.ts";
import type { AcmeOptions } from "./starter.ts";
import {
  findWantedCertificates,
  type HostUsers,
  type WantedCertificates,
} from "./wanted-certificates.ts";

const PASS = "certificates";
/** Changes within this time share a pass. */
const SETTLE_MS = 100;
/** Pause after an unexpected error, such as a failed write. */
const ERROR_MS = 5_000;

export class AcmeController implements Controller {
  readonly name: string = "acme-controller";
  readonly #context: ControllerContext;
  readonly #informers;
  readonly #queue: WorkQueue;
  readonly #events: CertificateEvents;
  readonly #issuer: CertificateIssuer;
  readonly #closing = new AbortController();
  #certificates: WantedCertificates["certificates"] = new Map();

  constructor(shared: ControllerContext, { hasGateways }: AcmeOptions) {
    const context = shared.as<AddOnAccount>("acme-controller");
    this.#context = context;
    const { namespace, name } = ACME_SETTINGS;
    this.#informers = {
      ingresses: context.informer(INGRESSES),
      ingressClasses: context.informer(INGRESS_CLASSES),
      gateways: hasGateways ? context.informer(GATEWAYS) : undefined,
      gatewayClasses: hasGateways ? context.informer(GATEWAY_CLASSES) : undefined,
      routes: hasGateways ? context.informer(HTTP_ROUTES) : undefined,
      secrets: context.informer(SECRETS, { fieldSelector: "type=kubernetes.io/tls" }),
      settings: context.informer(CONFIG_MAPS, {
        namespace,
        fieldSelector: `metadata.name=${name}`,
      }),
    };
    this.#events = new CertificateEvents(context);
    this.#issuer = new CertificateIssuer(context, this.#events, this.#closing.signal);
    this.#queue = context.workQueue("acme", () => this.#runPass(), 1);
  }

  /** Waits for this controller's informers only. Those of custom resources may never sync. */
  async waitForSync(signal: AbortSignal): Promise<void> {
    const all = Object.values(this.#informers).flatMap((informer) => informer?.synced() ?? []);
    await Promise.race([Promise.all(all), once(signal, "abort")]);
    signal.throwIfAborted();
  }

  start(): void {
    for (const informer of Object.values(this.#informers))
      informer?.onChange(() => this.#queue.addAfter(PASS, SETTLE_MS));
    this.#context.metrics?.registerMultiCallback(
      {
        name: "sagong_acme_renewal_overdue_seconds",
        help: "Time since a certificate should have been renewed. Negative before that time.",
        kind: "gauge",
      },
      () => this.#measureRenewals(),
    );
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await this.#queue.close();
    await this.#events.close();
    this.#certificates = new Map(); // Only the leader reports metrics.
  }

  async #runPass(): Promise<void> {
    const { clock, logger } = this.#context;
    let nextMs: number;
    try {
      nextMs = await this.#reconcileAll();
    } catch (error) {
      if (this.#closing.signal.aborted) return;
      logger.warn("cannot check the ACME certificates: retrying", { error: errorText(error) });
      nextMs = clock.wallMs() + ERROR_MS;
    }
    this.#queue.addAfter(PASS, Math.min(Math.max(nextMs - clock.wallMs(), 0), REPEAT_MS));
  }

  /** Returns the time of the next step of any certificate. */
  async #reconcileAll(): Promise<number> {
    const { client, clock } = this.#context;
    // The informer may not have seen settings that were written just before an ingress.
    const configMap = await ifFound(client.get(CONFIG_MAPS, ACME_SETTINGS));
    const settings = parseAcmeSettings(configMap?.data);
    const store = await AcmeStore.read(client);
    const { certificates, owners } = findWantedCertificates({
      ...this.#listHostUsers(),
      owners: store.owners,
      assigned: typeof settings === "string" ? new Map() : settings.owners,
    });
    this.#certificates = certificates;
    if (!configMap) {
      this.#reportDisabled();
      return Infinity;
    }
    if (typeof settings === "string") {
      const text = `configmap/acme in kube-system is invalid: ${settings}`;
      for (const one of certificates.values()) this.#events.report(one, ACME_REASONS.failed, text);
      return Infinity;
    }
    await store.saveBook(pruneBook(store.book, certificates, clock.wallMs()));
    await store.publishChallenges(owners);
    let nextMs = Infinity;
    for (const [key, wanted] of certificates) {
      if (wanted.refusals.length > 0) {
        const text = `not ordered: ${wanted.refusals.slice(0, 3).join(". ")}`;
        this.#events.report(wanted, ACME_REASONS.refused, text);
      }
      if (wanted.hosts.length === 0) continue;
      nextMs = Math.min(nextMs, await this.#reconcile({ key, wanted, settings, store }));
    }
    return nextMs;
  }

  /** Skips secrets that someone else provides, such as cert-manager. */
  #reportDisabled(): void {
    for (const [key, wanted] of this.#certificates) {
      const secret = this.#informers.secrets.get(key);
      if (wanted.hosts.length > 0 && (!secret || readIssuedCertificate(secret)))
        this.#events.report(wanted, ACME_REASONS.disabled, ACME_DISABLED);
    }
  }

  /** An error of one certificate must not stop the others. */
  async #reconcile(task: IssuerTask): Promise<number> {
    try {
      return await this.#issuer.reconcile(task, this.#informers.secrets.get(task.key));
    } catch (error) {
      this.#closing.signal.throwIfAborted();
      this.#events.report(task.wanted, ACME_REASONS.failed, `${errorText(error)}; retrying`);
      return this.#context.clock.wallMs() + ERROR_MS;
    }
  }

  #listHostUsers(): Omit<HostUsers, "owners" | "assigned"> {
    const { ingressClasses, gatewayClasses } = this.#informers;
    const ingresses = this.#informers.ingresses.list();
    const gateways = this.#informers.gateways?.list() ?? [];
    const ours = new Set<KubeObject>([
      ...ingresses.filter((one) => asksForAcme(one) && isOurIngress(one, ingressClasses.list())),
      ...gateways.filter(
        ({ spec }) =>
          gatewayClasses?.get(keyText({ name: spec.gatewayClassName }))?.spec.controllerName ===
          CONTROLLER_NAME,
      ),
    ]);
    const routes = this.#informers.routes?.list() ?? [];
    return { ingresses, gateways, routes, isOurs: (object) => ours.has(object) };
  }

  *#measureRenewals(): Iterable<readonly [Labels, number]> {
    for (const key of this.#certificates.keys()) {
      const secret = this.#informers.secrets.get(key);
      const issued = secret && readIssuedCertificate(secret);
      if (!issued) continue;
      const { namespace = "", name } = keyOf(secret);
      const overdueMs = this.#context.clock.wallMs() - issued.renewAtMs;
      yield [{ namespace, secret: name }, Math.floor(overdueMs / 1_000)];
    }
  }
}

/** Removes the attempts that nobody wants any more, unless the authority has asked for a wait. */
function pruneBook(
  { attempts, history }: OrderBook,
  certificates: WantedCertificates["certificates"],
  nowMs: number,
): OrderBook {
  const kept = Object.entries(attempts).flatMap(([key, attempt]) => {
    if (!attempt) return [];
    if (certificates.get(key)?.hosts.length) return [[key, attempt] as const];
    const isWaiting = (attempt.limitedUntilMs ?? 0) > nowMs;
    return isWaiting ? [[key, { ...attempt, order: undefined }] as const] : [];
  });
  return { attempts: Object.fromEntries(kept), history: pruneHistory(history, nowMs) };
}

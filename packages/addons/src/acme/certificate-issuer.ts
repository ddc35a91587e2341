/**
 * Carries out the plan for one certificate: talks to the authority, records each step in the store,
 * and writes the secret. No call waits for the authority's checks, so a slow order delays no other.
 */
import { ifFound, isApiError, SECRETS } from "@sagong/api";
import type { Secret } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import type { ControllerContext } from "@sagong/client/controller";
import { ACME_REASONS, type AcmeSettings, issuedAnnotations } from "../annotations/index.ts";
import { AcmeClient, AcmeError } from "./acme-client.ts";
import { advanceOrder, createOrder, type DownloadedCertificate } from "./acme-order.ts";
import { type AcmeStore, createOrUpdate, toBase64 } from "./acme-store.ts";
import type { CertificateEvents } from "./certificate-events.ts";
import { markIssued } from "./order-limits.ts";
import {
  type Attempt,
  type CertificateStep,
  type OpenOrder,
  planCertificate,
  renewalTimeOf,
} from "./plan.ts";
import { readRenewalId, RenewalChecks } from "./renewal-checks.ts";
import type { WantedCertificate } from "./wanted-certificates.ts";

export interface IssuerTask {
  /** Key of the secret. */
  readonly key: string;
  readonly wanted: WantedCertificate;
  readonly settings: AcmeSettings;
  readonly store: AcmeStore;
}

/** The interval between polls of an order is a tenth of its age, within these limits. */
const POLL_MS = { min: 500, max: 60_000 } as const;
/** An order that the authority has not finished by then has failed. */
const ORDER_MS_MAX = 15 * 60_000;
/** Up to this age, an order stays open when the authority asks for a wait. */
const POSTPONE_MS_MAX = 3_600_000;
/** Up to this age of an order, 404 gets no warning: Let's Encrypt reads from replicas that can lag. */
const REPLICATION_MS_MAX = 60_000;

export class CertificateIssuer {
  readonly #context: ControllerContext;
  readonly #events: CertificateEvents;
  readonly #signal: AbortSignal;
  readonly #renewals: RenewalChecks;
  #session: { readonly settings: string; readonly acme: AcmeClient } | undefined;
  /** Time of the next poll, by the URL of the open order. */
  readonly #pollsAtMs = new Map<string, number>();

  constructor(context: ControllerContext, events: CertificateEvents, signal: AbortSignal) {
    this.#context = context;
    this.#events = events;
    this.#signal = signal;
    this.#renewals = new RenewalChecks(context, events);
  }

  /** Takes one step. Returns the time of the next one. `cached` is the informer's secret. */
  async reconcile(task: IssuerTask, cached: Secret | undefined): Promise<number> {
    const { key, wanted, store } = task;
    const { client, clock } = this.#context;
    let secret = cached;
    let step = this.#plan(task, secret);
    if (step.type === "continue") {
      const pollAtMs = this.#pollsAtMs.get(step.order.url) ?? 0;
      if (pollAtMs > clock.wallMs()) return pollAtMs;
      this.#pollsAtMs.delete(step.order.url);
    }
    if (step.type === "order" || step.type === "continue") {
      // The informer may be late, and does not see secrets of other types.
      const { namespace, secretName: name } = wanted;
      secret = await ifFound(client.get(SECRETS, { namespace, name }));
      step = this.#plan(task, secret);
    }
    switch (step.type) {
      case "leave": {
        const text =
          "Sagong did not write this secret, and leaves it alone; delete it to get a certificate by ACME";
        this.#events.report(wanted, ACME_REASONS.foreign, text);
        await store.saveAttempt(key, undefined);
        return Infinity;
      }
      case "keep": {
        await store.saveAttempt(key, undefined);
        const check = { ...step, wanted, openSession: () => this.#openSession(task) };
        return Math.min(step.issued.renewAtMs, await this.#renewals.checkIfDue(check));
      }
      case "wait": {
        const text = `${step.why}; next try at ${timeText(step.untilMs)}`;
        this.#events.report(wanted, ACME_REASONS.failed, text);
        return step.untilMs;
      }
      case "order":
        await store.saveAttempt(key, step.attempt, [...store.book.history, step.entry]);
        return this.#order(task, step.attempt, step.replaced);
      case "continue":
        return this.#continue(task, { ...step, secret });
    }
  }

  #plan({ key, wanted, store, settings }: IssuerTask, secret: Secret | undefined): CertificateStep {
    const { attempts, history } = store.book;
    const facts = { secret, attempt: attempts[key], history, server: settings.server };
    return planCertificate(wanted, { ...facts, nowMs: this.#context.clock.wallMs() });
  }

  async #order(task: IssuerTask, attempt: Attempt, replaced: Secret | undefined): Promise<number> {
    const { key, wanted, store, settings } = task;
    const text = `ordering a certificate for ${wanted.hosts.join(", ")} from ${settings.server}`;
    this.#events.record(wanted, ACME_REASONS.ordered, text);
    try {
      const acme = await this.#openSession(task);
      const replaces = replaced && acme.hasRenewalInfo ? readRenewalId(replaced) : undefined;
      const order = await createOrder(acme, wanted.hosts, replaces);
      await store.saveAttempt(key, { ...attempt, order });
      return 0;
    } catch (error) {
      if (!(error instanceof AcmeError)) throw error;
      return this.#fail(task, attempt, error);
    }
  }

  async #continue(task: IssuerTask, open: ContinuedOrder): Promise<number> {
    const { key, store } = task;
    const { attempt } = open;
    let { order } = open;
    const { clock } = this.#context;
    // The order's time begins again after a wait that the authority has asked for.
    const ageMs = clock.wallMs() - (attempt.limitedUntilMs ?? attempt.startedMs);
    try {
      const certificate = await advanceOrder(await this.#openSession(task), order, {
        hosts: task.wanted.hosts,
        save: async (changed) => {
          order = changed;
          await store.saveAttempt(key, { ...attempt, order });
          await store.publishChallenges();
        },
      });
      if (certificate && (await this.#storeCertificate(task, open, certificate))) return 0;
      if (!certificate && ageMs > ORDER_MS_MAX)
        throw new AcmeError("the authority did not finish the order in 15 minutes");
    } catch (error) {
      if (!(error instanceof AcmeError)) throw error;
      const { message: problem, retryAtMs: limitedUntilMs } = error;
      if (limitedUntilMs !== undefined && clock.wallMs() - attempt.startedMs < POSTPONE_MS_MAX) {
        await store.saveAttempt(key, { ...attempt, order, problem, limitedUntilMs });
        return 0;
      }
      const isMissing = error.status === 404;
      if (!(error.isTransient || isMissing) || ageMs > ORDER_MS_MAX)
        return this.#fail(task, attempt, error);
      if (!isMissing || ageMs > REPLICATION_MS_MAX)
        this.#events.report(task.wanted, ACME_REASONS.failed, `${problem}; retrying`);
    }
    const pollAtMs = clock.wallMs() + Math.min(Math.max(ageMs / 10, POLL_MS.min), POLL_MS.max);
    this.#pollsAtMs.set(order.url, pollAtMs);
    return pollAtMs;
  }

  /** Returns false if the secret is refused. The order then stays open, and is not repeated. */
  async #storeCertificate(
    { key, wanted, store, settings: { server } }: IssuerTask,
    { attempt, order, secret }: ContinuedOrder,
    { chain, notBeforeMs, notAfterMs }: DownloadedCertificate,
  ): Promise<boolean> {
    const { namespace, secretName: name, hosts } = wanted;
    const history = markIssued(store.book.history, wanted, attempt.startedMs);
    await store.saveAttempt(key, attempt, history);
    const renewAtMs = renewalTimeOf({ notBeforeMs, notAfterMs }, this.#context.clock.wallMs());
    const data = { "tls.crt": toBase64(chain), "tls.key": toBase64(order.privateKey) };
    const annotations = {
      ...secret?.metadata.annotations,
      ...issuedAnnotations({ server, hosts, renewAtMs, notAfterMs }, data["tls.crt"]),
    };
    try {
      // The secret has no owner. It outlives its ingress, so a new ingress needs no new order.
      await createOrUpdate(this.#context.client, SECRETS, {
        metadata: { ...secret?.metadata, namespace, name, annotations },
        type: "kubernetes.io/tls",
        data: { ...secret?.data, ...data },
      });
    } catch (error) {
      if (!isApiError(error)) throw error;
      this.#events.report(wanted, ACME_REASONS.failed, `cannot write the secret: ${error.message}`);
      return false;
    }
    await store.saveAttempt(key, undefined);
    const text = `the certificate for ${hosts.join(", ")} is valid until ${timeText(notAfterMs)}`;
    this.#events.record(wanted, ACME_REASONS.issued, text);
    return true;
  }

  async #fail({ key, store }: IssuerTask, attempt: Attempt, error: AcmeError): Promise<number> {
    this.#session = undefined; // The authority may have forgotten the account.
    const { message: problem, retryAtMs: limitedUntilMs } = error;
    await store.saveAttempt(key, { ...attempt, order: undefined, problem, limitedUntilMs });
    return 0;
  }

  async #openSession({ settings, store }: IssuerTask): Promise<AcmeClient> {
    const text = JSON.stringify(settings);
    if (this.#session?.settings === text) return this.#session.acme;
    const dependencies = { clock: this.#context.clock, signal: this.#signal };
    const acme = new AcmeClient(settings, await store.openAccountKey(), dependencies);
    await acme.register();
    this.#session = { settings: text, acme };
    return acme;
  }
}

interface ContinuedOrder {
  readonly attempt: Attempt;
  readonly order: OpenOrder;
  readonly secret: Secret | undefined;
}

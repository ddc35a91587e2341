/**
 * The key and certificate of one `podCertificate` source. Each update of the pod's volumes reads
 * them, and so drives the renewal. A restarted agent requests a new certificate, as the kubelet
 * does. The volume keeps its files until then.
 */
import { POD_CERTIFICATE_REQUESTS, PODS, type Stored } from "@sagong/api";
import type { PodCertificateRequest } from "@sagong/api/gen/certificates-v1";
import type { Pod, PodCertificateProjection } from "@sagong/api/gen/core-v1";
import { Backoff, type BackoffPolicy, type Clock, delay, errorText } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { type EventRecorder, referenceTo } from "@sagong/client/controller";
import { type KeyPair, normalizeCertificates } from "@sagong/client/pki";
import { VolumeError } from "../pod/volumes/volume-context.ts";
import { type OpenRequest, requestPodCertificate } from "./request-pod-certificate.ts";

export interface PodCertificateDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly events: EventRecorder;
  readonly signal: AbortSignal;
}

interface IssuedPair extends KeyPair {
  readonly refreshAtMs: number;
  readonly endsAtMs: number;
}

/** Polls for the answer to a new request. Later, each update of the volumes polls once. */
const POLL_DELAYS_MS = [20, 40, 80, 160, 320, 640];
/** Spaces the requests until one is issued, because each costs a new key. */
const RETRY: BackoffPolicy = { firstMs: 1_000, maxMs: 300_000 };
const OVERDUE_MS = 600_000;

export class PodCertificate {
  readonly #pod: Stored<Pod>;
  readonly #projection: PodCertificateProjection;
  readonly #dependencies: PodCertificateDependencies;
  readonly #backoff = new Backoff(RETRY);
  #issued: IssuedPair | undefined;
  #request: OpenRequest | undefined;
  #renewing: Promise<void> | undefined;
  #nextRequestAtMs = 0;
  #problem = "";

  constructor(
    pod: Stored<Pod>,
    projection: PodCertificateProjection,
    dependencies: PodCertificateDependencies,
  ) {
    this.#pod = pod;
    this.#projection = projection;
    this.#dependencies = dependencies;
  }

  /** If renewal fails, returns the previous pair until it expires. Then rejects with `VolumeError`. */
  async read(): Promise<KeyPair> {
    const { clock, events } = this.#dependencies;
    if (this.#issued && clock.wallMs() < this.#issued.refreshAtMs) return this.#issued;
    this.#renewing ??= this.#renew().catch((error: unknown) => {
      this.#problem = errorText(error);
    });
    await this.#renewing;
    this.#renewing = undefined;
    const message = `no new certificate from ${this.#projection.signerName}: ${this.#problem}`;
    if (!this.#issued || clock.wallMs() >= this.#issued.endsAtMs) throw new VolumeError(message);
    if (clock.wallMs() > this.#issued.refreshAtMs + OVERDUE_MS)
      events.record({
        about: referenceTo(PODS, this.#pod),
        type: "Warning",
        reason: "CertificateOverdueForRefresh",
        message,
      });
    return this.#issued;
  }

  async #renew(): Promise<void> {
    const { clock, signal } = this.#dependencies;
    if (this.#request) return this.#poll(this.#request);
    if (clock.monotonicMs() < this.#nextRequestAtMs) return;
    this.#nextRequestAtMs = clock.monotonicMs() + this.#backoff.nextMs();
    this.#request = await requestPodCertificate(this.#pod, this.#projection, this.#dependencies);
    for (const delayMs of POLL_DELAYS_MS) {
      await delay(clock, delayMs, signal);
      await this.#poll(this.#request);
      if (!this.#request) return;
    }
  }

  /** Closes the request if it was answered or deleted. */
  async #poll({ name, key }: OpenRequest): Promise<void> {
    const request = await this.#findRequest(name);
    const {
      conditions: [answer] = [],
      certificateChain = "",
      beginRefreshAt = "",
      notAfter = "",
    } = request?.status ?? {};
    const state = answer ? `${answer.type} (${answer.reason}): ${answer.message}` : "Pending";
    this.#problem = `PodCertificateRequest "${name}" is ${request ? state : "gone"}`;
    if (answer || !request) this.#request = undefined;
    if (answer?.type !== "Issued") return;
    const cert = normalizeCertificates(certificateChain);
    this.#issued = {
      key,
      cert,
      refreshAtMs: Date.parse(beginRefreshAt),
      endsAtMs: Date.parse(notAfter),
    };
    this.#backoff.reset();
  }

  /** Uses a list, because a node's get is forbidden if the request is very new or deleted. */
  async #findRequest(name: string): Promise<PodCertificateRequest | undefined> {
    const { client, signal } = this.#dependencies;
    const { namespace } = this.#pod.metadata;
    const fieldSelector = `spec.nodeName=${this.#pod.spec?.nodeName},metadata.name=${name}`;
    const { items } = await client.list(POD_CERTIFICATE_REQUESTS, {
      namespace,
      fieldSelector,
      signal,
    });
    return items[0];
  }
}

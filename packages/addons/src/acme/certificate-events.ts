/** Events about certificates, on the ingresses and gateways that ask for them. */
import type { Clock } from "@sagong/base";
import { type ControllerContext, EventRecorder } from "@sagong/client/controller";
import { ACME_REASONS } from "../annotations/index.ts";
import type { WantedCertificate } from "./wanted-certificates.ts";

type Reason = (typeof ACME_REASONS)[keyof typeof ACME_REASONS];

/** Events expire after an hour. A lasting state is recorded again after this time. */
export const REPEAT_MS: number = 15 * 60_000;

const TROUBLE = new Set<Reason>([ACME_REASONS.failed, ACME_REASONS.refused, ACME_REASONS.disabled]);

export class CertificateEvents {
  readonly #clock: Clock;
  readonly #recorder: EventRecorder;
  /** Times of the reports of the last `REPEAT_MS`, oldest first. */
  readonly #reportedMs = new Map<string, number>();

  constructor(context: ControllerContext) {
    this.#clock = context.clock;
    this.#recorder = new EventRecorder({ component: "acme-controller" }, context);
  }

  record({ objects, secretName }: WantedCertificate, reason: Reason, text: string): void {
    const type = TROUBLE.has(reason) ? "Warning" : "Normal";
    const message = secretName === "" ? text : `secret/${secretName}: ${text}`;
    const details = { secret: secretName, text };
    for (const about of objects) this.#recorder.record({ about, type, reason, message, details });
  }

  /** Records a lasting state, unless it was recorded recently. */
  report(wanted: WantedCertificate, reason: Reason, text: string): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, atMs] of this.#reportedMs) {
      if (nowMs - atMs < REPEAT_MS) break;
      this.#reportedMs.delete(key);
    }
    const key = JSON.stringify([wanted.objects, wanted.secretName, text]);
    if (this.#reportedMs.has(key)) return;
    this.#reportedMs.set(key, nowMs);
    this.record(wanted, reason, text);
  }

  close(): Promise<void> {
    return this.#recorder.close();
  }
}

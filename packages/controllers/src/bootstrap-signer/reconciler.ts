/**
 * Signs `cluster-info` in kube-public with the existing bootstrap tokens, and removes the
 * signatures of other tokens.
 */
import { CONFIG_MAPS, SECRETS } from "@sagong/api";
import { type ControllerContext, QueueController } from "@sagong/client/controller";
import { BOOTSTRAP_NAMESPACE, BOOTSTRAP_TOKEN_TYPE } from "@sagong/client/pki";
import { planSignatures } from "./plan.ts";

const KEY = "kube-public/cluster-info";

export class BootstrapSigner extends QueueController {
  readonly name: string = "bootstrap-signer";
  readonly #maps;
  readonly #secrets;

  constructor(shared: ControllerContext) {
    const context = shared.as("bootstrap-signer");
    super(context);
    this.#maps = context.informer(CONFIG_MAPS, { fieldSelector: "metadata.name=cluster-info" });
    this.#secrets = context.informer(SECRETS, { fieldSelector: `type=${BOOTSTRAP_TOKEN_TYPE}` });
  }

  start(): void {
    this.#maps.onChange(() => this.queue.add(KEY));
    this.#secrets.onChange(() => this.queue.add(KEY));
  }

  protected async reconcile(): Promise<void> {
    const map = this.#maps.get(KEY);
    if (!map) return;
    const secrets = this.#secrets
      .list()
      .filter(({ metadata }) => metadata.namespace === BOOTSTRAP_NAMESPACE);
    const data = planSignatures(map, secrets, this.context.clock.wallMs());
    if (data) await this.context.client.update(CONFIG_MAPS, { ...map, data });
  }
}

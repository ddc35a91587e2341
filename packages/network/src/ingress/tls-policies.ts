/** Follows BackendTLSPolicies. Their definition is not built in, and may be installed at any time. */
import { GATEWAYS } from "@sagong/api";
import type { ControllerContext } from "@sagong/client/controller";
import { Informer } from "@sagong/client/informer";
import type { BackendTlsPolicy } from "./routes/gateway-routes.ts";

const KIND = { group: GATEWAYS.group, resource: "backendtlspolicies", kind: "BackendTLSPolicy" };

export class TlsPolicies {
  readonly #context: ControllerContext;
  readonly #onChange: () => void;
  #followed:
    | { readonly version: string; readonly informer: Informer<BackendTlsPolicy> }
    | undefined;
  readonly #closed = Promise.withResolvers<void>();
  #isClosed = false;

  constructor(context: ControllerContext, onChange: () => void) {
    this.#context = context;
    this.#onChange = onChange;
  }

  list(): readonly BackendTlsPolicy[] {
    return this.#followed?.informer.list() ?? [];
  }

  /** Follows the version that is served now. Calls must not overlap. */
  async discover(): Promise<void> {
    const versions = (await this.#context.client.resources())
      .filter(({ group, resource }) => group === KIND.group && resource === KIND.resource)
      .map(({ version }) => version);
    const former = this.#followed;
    const [version] = versions;
    if (this.#isClosed || (former ? versions.includes(former.version) : !version)) return;
    this.#followed = undefined;
    if (version) {
      const resource = { ...KIND, version, namespaced: true };
      const informer = new Informer<BackendTlsPolicy>({ resource }, this.#context).start();
      this.#followed = { version, informer };
      informer.onChange(this.#onChange);
    }
    await former?.informer.close();
    await Promise.race([this.#followed?.informer.synced(), this.#closed.promise]);
    this.#onChange();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#closed.resolve();
    await this.#followed?.informer.close();
  }
}

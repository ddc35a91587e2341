/** Gateways and routes from informers, and their status. */
import {
  GATEWAY_CLASSES,
  GATEWAYS,
  HTTP_ROUTES,
  isApiError,
  isServed,
  keyOf,
  keyText,
  type KubeObject,
  NAMESPACES,
  REFERENCE_GRANTS,
  SECRETS,
  SERVICES,
  type Stored,
} from "@sagong/api";
import type { Gateway, GatewayClass, HTTPRoute } from "@sagong/api/gen/gateway-v1";
import { CONTROLLER_NAME } from "@sagong/api/kinds";
import { delay, errorText } from "@sagong/base";
import {
  type ControllerContext,
  createIfMissing,
  type WorkQueue,
  writeStatus,
} from "@sagong/client/controller";
import { findCertificateError } from "./http/read-certificate.ts";
import { usesPatterns } from "./routes/convert-http-route.ts";
import { gatewayClassStatus, gatewayStatus, routeStatus } from "./routes/gateway-conditions.ts";
import { type GatewayPlan, planGateways } from "./routes/gateway-routes.ts";
import { loadPatternCompiler, type PatternCompiler } from "./routes/regular-expression.ts";
import { TlsPolicies } from "./tls-policies.ts";

export const TLS_SECRETS = { fieldSelector: "type=kubernetes.io/tls" };
const CLASS_NAME = "sagong";
const RETRY_MS = 1_000;
/** Interval for discovering the definition of BackendTLSPolicies, while there are gateways. */
const DISCOVERY_MS = 5_000;
const DISCOVERY = "discovery/";

/**
 * Returns the served version of ReferenceGrants: v1beta1 with definitions before 1.5. Undefined if a
 * Gateway API kind is missing. Servers other than Sagong have them only with installed definitions.
 */
export async function discoverGatewayApi(
  { client, clock }: ControllerContext,
  signal: AbortSignal,
): Promise<{ readonly grantVersion: string } | undefined> {
  for (;;) {
    signal.throwIfAborted();
    try {
      const served = await client.resources();
      const hasKinds = [GATEWAY_CLASSES, GATEWAYS, HTTP_ROUTES].every((one) =>
        isServed(served, one),
      );
      const grantVersion = ["v1", "v1beta1"].find((version) =>
        isServed(served, { ...REFERENCE_GRANTS, version }),
      );
      return hasKinds && grantVersion ? { grantVersion } : undefined;
    } catch {
      await delay(clock, RETRY_MS, signal); // The informers already report that the server is not reachable.
    }
  }
}

export class GatewayInformers {
  readonly #context: ControllerContext;
  readonly #addresses: () => readonly string[];
  readonly #httpsHostsOf: (gateway: Gateway) => readonly string[];
  readonly #classes;
  readonly #gateways;
  readonly #routes;
  readonly #grants;
  readonly #namespaces;
  readonly #services;
  readonly #secrets;
  readonly #tlsPolicies: TlsPolicies;
  readonly #queue: WorkQueue;
  /** Loaded when the first route has a regular expression. */
  #compile: PatternCompiler | undefined;
  #onChange: () => void = () => {};
  #plan: GatewayPlan | undefined;

  constructor(
    context: ControllerContext,
    {
      addresses,
      grantVersion,
      httpsHostsOf,
    }: {
      readonly httpsHostsOf: (gateway: Gateway) => readonly string[];
      readonly grantVersion: string;
      /** The addresses to report in gateway statuses. */
      readonly addresses: () => readonly string[];
    },
  ) {
    this.#context = context;
    this.#addresses = addresses;
    this.#httpsHostsOf = httpsHostsOf;
    this.#classes = context.informer(GATEWAY_CLASSES);
    this.#gateways = context.informer(GATEWAYS);
    this.#routes = context.informer(HTTP_ROUTES);
    this.#grants = context.informer({ ...REFERENCE_GRANTS, version: grantVersion });
    this.#namespaces = context.informer(NAMESPACES);
    this.#services = context.informer(SERVICES);
    this.#secrets = context.informer(SECRETS, TLS_SECRETS);
    this.#tlsPolicies = new TlsPolicies(context, () => this.#onChange());
    this.#queue = context.workQueue("gateway_status", (key) => this.#reconcile(key));
  }

  /** Must be called after the informers have synced, and before the first plan. */
  async prepare(): Promise<void> {
    if (this.#gateways.list().length > 0) await this.#tlsPolicies.discover();
    await this.#loadCompiler();
  }

  async #loadCompiler(): Promise<void> {
    if (this.#needsCompiler()) this.#compile = await loadPatternCompiler();
  }

  /** `onChange`: called when a new plan may be needed. */
  start(onChange: () => void): void {
    this.#onChange = onChange;
    this.#queue.add(`${GATEWAY_CLASSES.resource}/`);
    this.#classes.onChange(onChange);
    this.#gateways.onChange(onChange);
    this.#routes.onChange(onChange);
    this.#grants.onChange(onChange);
    this.#namespaces.onChange(onChange);
    this.#secrets.onChange(onChange);
    this.#services.onChange(onChange);
  }

  plan(): GatewayPlan {
    if (this.#plan && this.#needsCompiler()) {
      this.#loadCompiler().then(this.#onChange, (error: unknown) => {
        this.#context.logger.error("patterns of routes are not read", { error: errorText(error) });
      });
      return this.#plan; // The old plan is used until the compiler is loaded.
    }
    this.#plan = planGateways({
      classes: this.#classes.list(),
      gateways: this.#gateways.list(),
      routes: this.#routes.list(),
      grants: this.#grants.list(),
      tlsPolicies: this.#tlsPolicies.list(),
      namespaceOf: (name) => this.#namespaces.get(name),
      serviceOf: (key) => this.#services.get(key),
      secretOf: (key) => this.#secrets.get(key),
      httpsHostsOf: this.#httpsHostsOf,
      findCertificateError,
      compile: this.#compile ?? (() => undefined),
    });
    const add = (resource: string, objects: readonly KubeObject[]): void => {
      for (const object of objects) this.#queue.add(`${resource}/${keyText(keyOf(object))}`);
    };
    add(GATEWAY_CLASSES.resource, this.#classes.list());
    add(GATEWAYS.resource, this.#gateways.list());
    add(HTTP_ROUTES.resource, this.#routes.list());
    if (this.#gateways.list().length > 0) this.#queue.add(DISCOVERY);
    return this.#plan;
  }

  #needsCompiler(): boolean {
    return !this.#compile && this.#routes.list().some(usesPatterns);
  }

  async close(): Promise<void> {
    await Promise.all([this.#tlsPolicies.close(), this.#queue.close()]);
  }

  async #reconcile(work: string): Promise<void> {
    if (work === DISCOVERY) {
      if (this.#gateways.list().length > 0) this.#queue.addAfter(DISCOVERY, DISCOVERY_MS);
      return this.#tlsPolicies.discover();
    }
    const slash = work.indexOf("/");
    const [resource, key] = [work.slice(0, slash), work.slice(slash + 1)];
    try {
      if (resource === GATEWAYS.resource)
        await this.#writeGatewayStatus(this.#gateways.get(key), key);
      else if (resource === HTTP_ROUTES.resource)
        await this.#writeRouteStatus(this.#routes.get(key), key);
      else if (key === "") await this.#ensureGatewayClass();
      else await this.#writeClassStatus(this.#classes.get(key));
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error; // The object was deleted in the meantime.
    }
  }

  async #ensureGatewayClass(): Promise<void> {
    await createIfMissing(this.#context.client, GATEWAY_CLASSES, {
      metadata: { name: CLASS_NAME },
      spec: { controllerName: CONTROLLER_NAME },
    });
  }

  async #writeClassStatus(object: Stored<GatewayClass> | undefined): Promise<void> {
    if (object?.spec.controllerName !== CONTROLLER_NAME) return;
    const wanted = gatewayClassStatus(object, this.#context.nowText());
    await writeStatus(this.#context.client, GATEWAY_CLASSES, { object, wanted });
  }

  async #writeGatewayStatus(object: Stored<Gateway> | undefined, key: string): Promise<void> {
    const listeners = this.#plan?.listeners.get(key);
    if (!object || !listeners) return;
    const around = { nowText: this.#context.nowText(), addresses: this.#addresses() };
    const wanted = gatewayStatus(object, listeners, around);
    await writeStatus(this.#context.client, GATEWAYS, { object, wanted });
  }

  async #writeRouteStatus(object: Stored<HTTPRoute> | undefined, key: string): Promise<void> {
    if (!object) return;
    const parents = this.#plan?.parents.get(key) ?? [];
    const wanted = routeStatus(object, parents, this.#context.nowText());
    await writeStatus(this.#context.client, HTTP_ROUTES, {
      object,
      wanted,
      onlyThisVersion: true, // Other controllers write to the same list.
    });
  }
}

/**
 * Restarts the pods of workloads with the annotation `sagong.dev/restart-on-change` when a ConfigMap
 * or Secret that they use changes. The workload's own controller replaces the pods, by its rules for
 * updates.
 */
import {
  CONFIG_MAPS,
  DAEMON_SETS,
  DEPLOYMENTS,
  ifFound,
  keyOf,
  keyText,
  type Resource,
  SECRETS,
  STATEFUL_SETS,
} from "@sagong/api";
import type { DaemonSet, Deployment, StatefulSet } from "@sagong/api/gen/apps-v1";
import { configNames } from "@sagong/api/types";
import {
  type ControllerContext,
  patchIfUnchanged,
  QueueController,
} from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import { CONFIGURATION_DIGEST, RESTART_ON_CHANGE } from "../annotations/index.ts";
import type { AddOnAccount } from "../roles.ts";
import { digestsOf } from "./digests.ts";
import { restartPatch } from "./plan.ts";

type Workload = Deployment | StatefulSet | DaemonSet;

export class ConfigRestartController extends QueueController {
  readonly name: string = "config-restart";
  readonly #workloads: readonly {
    readonly resource: Resource<Workload>;
    readonly informer: Informer<Workload>;
  }[];
  /** Namespaces whose ConfigMaps and Secrets are watched. Other namespaces use no memory. */
  readonly #followed = new Set<string>();

  constructor(shared: ControllerContext) {
    const context = shared.as<AddOnAccount>("config-restart-controller");
    super(context, "config_restart");
    this.#workloads = [DEPLOYMENTS, STATEFUL_SETS, DAEMON_SETS].map((one) => {
      const resource = one as Resource<Workload>; // Each is one of the three kinds.
      return { resource, informer: context.informer(resource) };
    });
  }

  start(): void {
    for (const { resource, informer } of this.#workloads) {
      informer.onChange((workload) => {
        if (!workload || !wantsRestartOnChange(workload)) return;
        this.#watchNamespace(workload.metadata.namespace ?? "");
        this.queue.add(`${resource.resource}/${keyText(keyOf(workload))}`);
      });
    }
  }

  #watchNamespace(namespace: string): void {
    if (this.#followed.has(namespace)) return;
    this.#followed.add(namespace);
    for (const informer of this.#configInformers(namespace)) {
      informer.onChange(() => {
        for (const { resource, informer: workloads } of this.#workloads) {
          for (const workload of workloads.list()) {
            if (workload.metadata.namespace === namespace && wantsRestartOnChange(workload))
              this.queue.add(`${resource.resource}/${keyText(keyOf(workload))}`);
          }
        }
      });
    }
  }

  #configInformers(namespace: string) {
    const configMaps = this.context.informer(CONFIG_MAPS, { namespace });
    return [configMaps, this.context.informer(SECRETS, { namespace })] as const;
  }

  protected async reconcile(key: string): Promise<void> {
    const [kind, ...rest] = key.split("/");
    const found = this.#workloads.find(({ resource }) => resource.resource === kind);
    const workload = found?.informer.get(rest.join("/"));
    if (!found || !workload?.spec || !wantsRestartOnChange(workload)) return;
    const { namespace = "", annotations = {} } = workload.metadata;
    const [configMaps, secrets] = this.#configInformers(namespace);
    await this.context.waitForLists([configMaps, secrets]);
    const names = configNames(workload.spec.template);
    const used = {
      configMaps: names.configMaps.map((name) => configMaps.get(keyText({ namespace, name }))),
      secrets: names.secrets.map((name) => secrets.get(keyText({ namespace, name }))),
    };
    const patch = restartPatch(annotations[CONFIGURATION_DIGEST], digestsOf(used));
    if (!patch) return;
    const { client } = this.context;
    await ifFound(patchIfUnchanged(client, found.resource, workload, { ...patch }));
  }
}

function wantsRestartOnChange({ metadata }: Workload): boolean {
  return metadata.annotations?.[RESTART_ON_CHANGE] === "true";
}

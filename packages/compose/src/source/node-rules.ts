/** Collects placement rules of a workload, and converts them to the settings of its pods. */
import type {
  Affinity,
  NodeSelectorRequirement,
  TopologySpreadConstraint,
} from "@sagong/api/gen/core-v1";
import type { PodSettings } from "../workload.ts";

export class NodeRules {
  readonly #selector: Record<string, string> = {};
  readonly #requirements: NodeSelectorRequirement[] = [];
  readonly #spread: TopologySpreadConstraint[] = [];
  readonly #apart: string[] = [];
  readonly #app: Readonly<Record<string, string>>;

  /** `app` is the value of the `app` label on the workload's pods. */
  constructor(app: string) {
    this.#app = { app };
  }

  requireEqual(label: string, value: string): void {
    this.#selector[label] = value;
  }

  requireOneOf(label: string, values: readonly string[]): void {
    this.#requirements.push({ key: label, operator: "In", values });
  }

  isNot(label: string, values: readonly string[]): void {
    this.#requirements.push({ key: label, operator: "NotIn", values });
  }

  exists(label: string): void {
    this.#requirements.push({ key: label, operator: "Exists" });
  }

  forbidLabel(label: string): void {
    this.#requirements.push({ key: label, operator: "DoesNotExist" });
  }

  /** Spreads pods over the values of a label as evenly as possible. */
  spreadOver(label: string): void {
    this.#spread.push({
      maxSkew: 1,
      topologyKey: label,
      whenUnsatisfiable: "ScheduleAnyway",
      labelSelector: { matchLabels: this.#app },
    });
  }

  /** Never places two pods on nodes that have the same value for the label. */
  addAntiAffinity(label: string): void {
    this.#apart.push(label);
  }

  get pod(): PodSettings {
    const affinity: Affinity = {
      ...(this.#requirements.length > 0
        ? {
            nodeAffinity: {
              requiredDuringSchedulingIgnoredDuringExecution: {
                nodeSelectorTerms: [{ matchExpressions: this.#requirements }],
              },
            },
          }
        : {}),
      ...(this.#apart.length > 0
        ? {
            podAntiAffinity: {
              requiredDuringSchedulingIgnoredDuringExecution: this.#apart.map((topologyKey) => ({
                labelSelector: { matchLabels: this.#app },
                topologyKey,
              })),
            },
          }
        : {}),
    };
    return {
      ...(Object.keys(this.#selector).length > 0 ? { nodeSelector: this.#selector } : {}),
      ...(Object.keys(affinity).length > 0 ? { affinity } : {}),
      ...(this.#spread.length > 0 ? { topologySpreadConstraints: this.#spread } : {}),
    };
  }
}

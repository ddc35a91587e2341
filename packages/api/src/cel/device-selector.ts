/** Conditions on devices (`device.attributes["gpu.example.com"].model == "a100"`) in claims and device classes. */
import { BoundedMap } from "@sagong/base";
import type { Device, DeviceAttribute } from "../gen/resource-v1.ts";
import { DeclaredObject, createTypeProvider } from "./declared-types.ts";
import {
  type CompiledExpression,
  compileExpression,
  kubernetesEnvironment,
  type CompileOptions,
} from "./expression.ts";
import { type Environment, extend } from "./language/environment.ts";
import { BIND_MACRO } from "./language/macros.ts";
import { structType } from "./language/types.ts";
import { MapValue, PlainMap, type Value } from "./language/values.ts";
import { quantityOf } from "./libraries/quantities.ts";
import { semverOf } from "./libraries/versions.ts";

/**
 * The cost limit of a selector. Kubernetes calls it CELSelectorExpressionMaxCost
 * (k8s.io/api/resource/v1).
 */
const MAX_COST = 1_000_000;
/** Maximum number of attributes per device, and maximum characters per attribute. */
const LARGEST_VALUE = 64;
/** Number of compiled expressions in the cache. */
const MAX_KEPT = 1_000;

const DEVICE = "DRADevice";
const TYPES = createTypeProvider({
  [DEVICE]: {
    driver: "string",
    attributes: "map<string, map<string, any>>",
    capacity: "map<string, map<string, kubernetes.Quantity>>",
    allowMultipleAllocations: "bool",
  },
});
const EMPTY = new PlainMap(new Map());

/**
 * Attributes or capacities, keyed by domain. Reading an unknown domain returns an empty map instead
 * of an error. The `in` operator tests whether the device has the domain.
 */
class Domains extends MapValue {
  readonly #domains: ReadonlyMap<Value, PlainMap>;

  constructor(domains: ReadonlyMap<Value, PlainMap>) {
    super();
    this.#domains = domains;
  }

  get size(): number {
    return this.#domains.size;
  }

  get(domain: Value): Value {
    return this.#domains.get(domain) ?? EMPTY;
  }

  keys(): Iterable<Value> {
    return this.#domains.keys();
  }

  override has(domain: Value): boolean {
    return this.#domains.has(domain);
  }
}

let rules: CompileOptions | undefined;
const compiled = new BoundedMap<string, CompiledExpression>(MAX_KEPT);

export function compileDeviceSelector(text: string): CompiledExpression {
  return compiled.getOrInsertComputed(text, compileAnew);
}

function compileAnew(text: string): CompiledExpression {
  rules ??= {
    environment: createDeviceEnvironment(),
    maxCost: MAX_COST,
    maxEstimate: MAX_COST,
    largestValue: LARGEST_VALUE,
    wrongType: (type) => `must evaluate to bool or the unknown type, not ${type}`,
  };
  // An attribute has the type `any`, and may be a bool.
  return compileExpression(text, ["bool", "any"], rules);
}

/** The value of `device` in expressions. */
export function deviceFacts(driver: string, device: Device): Value {
  return new DeclaredObject(DEVICE, {
    driver,
    attributes: groupByDomain(driver, device.attributes ?? {}, valueOf),
    capacity: groupByDomain(driver, device.capacity ?? {}, ({ value }) => quantityOf(value)),
    allowMultipleAllocations: device.allowMultipleAllocations ?? false,
  });
}

function createDeviceEnvironment(): Environment {
  return extend(kubernetesEnvironment(), {
    variables: { device: { type: structType(DEVICE) } },
    types: TYPES,
    macros: [BIND_MACRO],
  });
}

function groupByDomain<T>(
  driver: string,
  named: Readonly<Record<string, T>>,
  read: (value: T) => Value,
): Domains {
  const domains = new Map<Value, PlainMap>();
  for (const [name, value] of Object.entries(named)) {
    const [last = "", domain = driver] = name.split("/").toReversed();
    domains.getOrInsertComputed(domain, () => new PlainMap(new Map())).insert(last, read(value));
  }
  return new Domains(domains);
}

function valueOf({ bool, int, string, version }: DeviceAttribute): Value {
  if (int !== undefined) return BigInt(int);
  return bool ?? string ?? (version === undefined ? null : semverOf(version));
}

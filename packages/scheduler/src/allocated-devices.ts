/**
 * Tracks allocated devices. Includes the devices in claim statuses, and the devices that this
 * scheduler has allocated but not written yet. The next decision takes both groups into account.
 */
import {
  DEVICE_CLASSES,
  DEVICE_TAINT_RULES,
  isServed,
  keyText,
  type Resource,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
  type Stored,
} from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type {
  AllocationResult,
  DeviceClass,
  DeviceTaintRule,
  ResourceClaim,
  ResourceSlice,
} from "@sagong/api/gen/resource-v1";
import type { ControllerContext } from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import type { DeviceView } from "./framework/cluster-view.ts";
import { devicesIn } from "./plugins/dynamic-resources/device-pools.ts";

export class AllocatedDevices implements DeviceView {
  /** Undefined if the API server does not serve resource claims. */
  readonly #claims: Informer<ResourceClaim> | undefined;
  readonly #classes: Informer<DeviceClass> | undefined;
  readonly #slices: Informer<ResourceSlice> | undefined;
  readonly #rules: Informer<DeviceTaintRule> | undefined;
  /** Allocations by claim UID, until the claim itself contains them. */
  readonly #assumed = new Map<string, AllocationResult>();
  #taken: ReadonlySet<string> | undefined;

  constructor(context: ControllerContext, served: readonly Resource[]) {
    if (!isServed(served, RESOURCE_CLAIMS)) return;
    this.#claims = context.informer(RESOURCE_CLAIMS);
    this.#classes = context.informer(DEVICE_CLASSES);
    this.#slices = context.informer(RESOURCE_SLICES);
    if (isServed(served, DEVICE_TAINT_RULES)) this.#rules = context.informer(DEVICE_TAINT_RULES);
  }

  /** Calls back when devices may have become available. */
  onChange(changed: () => void): void {
    this.#claims?.onChange((now, before, latest) => {
      this.#taken = undefined;
      const { uid } = latest.metadata;
      if (!now || now.status?.allocation) this.#assumed.delete(uid);
      if (!now || !before || writeJson(now.status) !== writeJson(before.status)) changed();
    });
    this.#classes?.onChange(changed);
    this.#slices?.onChange(changed);
    this.#rules?.onChange(changed);
  }

  claim(namespace: string | undefined, name: string): Stored<ResourceClaim> | undefined {
    return this.#claims?.get(keyText({ namespace, name }));
  }

  isBeingAllocated(uid: string): boolean {
    return this.#assumed.has(uid);
  }

  deviceClass(name: string): DeviceClass | undefined {
    return this.#classes?.get(name);
  }

  classes(): readonly Stored<DeviceClass>[] {
    return this.#classes?.list() ?? [];
  }

  taintRules(): readonly DeviceTaintRule[] {
    return this.#rules?.list() ?? [];
  }

  slices(): readonly ResourceSlice[] {
    return this.#slices?.list() ?? [];
  }

  taken(): ReadonlySet<string> {
    this.#taken ??= new Set(
      [
        ...(this.#claims?.list() ?? []).map(({ status }) => status?.allocation),
        ...this.#assumed.values(),
      ].flatMap(devicesIn),
    );
    return this.#taken;
  }

  assume(uid: string, allocation: AllocationResult): void {
    this.#assumed.set(uid, allocation);
    this.#taken = undefined;
  }

  forget(uid: string): void {
    this.#assumed.delete(uid);
    this.#taken = undefined;
  }
}

/**
 * The controllers of a fork. They come from the controller manager's own list, so a new controller
 * runs in forks unless it is named here.
 */
import { controllerAddOns } from "@sagong/addons/controllers";
import { CONFIG_MAPS, NODES, PERSISTENT_VOLUMES, type Resource, SECRETS } from "@sagong/api";
import type { ControllerAccount } from "@sagong/api/access";
import type { Clock } from "@sagong/base";
import {
  type ComponentDependencies,
  type Controller,
  ControllerContext,
  type EventRecorder,
} from "@sagong/client/controller";
import { deferredControllers, immediateControllers } from "@sagong/controllers";

const CALLS_DRIVERS = "it calls storage drivers; SimulatedProvisioner creates the volumes";
const MOUNTS_NOTHING = "simulated nodes mount no certificates";

/** Controllers that run in a cluster but never in a fork, with the reasons. */
export const LEFT_OUT_CONTROLLERS: Readonly<Record<string, string>> = {
  "acme-controller": "it orders certificates from an authority",
  "certificatesigningrequest-signing": "it needs the cluster's private key",
  "csi-attacher": CALLS_DRIVERS,
  "csi-provisioner": CALLS_DRIVERS,
  "csi-resizer": CALLS_DRIVERS,
  "csi-snapshotter": CALLS_DRIVERS,
  "kube-apiserver-serving-clustertrustbundle-publisher": MOUNTS_NOTHING,
  "node-ipam-controller": "its address ranges are flags of the controller manager",
  "pod-identity-clustertrustbundle-publisher": MOUNTS_NOTHING,
  "pod-identity-signer": MOUNTS_NOTHING,
  "podcertificaterequest-cleaner": MOUNTS_NOTHING,
  "service-lb-controller": "its pool is a flag; AssumedAddresses gives out the addresses",
  "serviceaccount-token": "it needs the cluster's private key",
  "storage-version-migrator-controller": "it only changes how objects are stored",
  "validatingadmissionpolicy-status": "it only writes warnings, and loads code from the disk",
  "volume-snapshot-controller": "no snapshot gets ready without a storage driver",
};

const ONLY_IN_SAGONG = ["config-restart", "saved-claims", "start-order"];

/** Controllers that would take an unreadable object for a deleted one. */
const NEEDED_RESOURCES: Readonly<Record<string, readonly Resource[]>> = {
  "config-restart": [CONFIG_MAPS, SECRETS],
  "persistentvolume-binder": [PERSISTENT_VOLUMES],
  podgc: [NODES],
};

/**
 * The date does not advance for these controllers. Otherwise the next cron job, or an autoscaler
 * that sees no traffic, would look like an effect of the change.
 */
const WITH_FIXED_DATE: readonly ControllerAccount[] = [
  "cronjob-controller",
  "horizontal-pod-autoscaler",
];

/** Nodes keep the state in which they were copied, so rare checks are enough. */
const NODE_LIFECYCLE = { monitorMs: 30_000, graceMs: 50_000, assumesHeartbeats: true };

export interface CopyControllerOptions {
  /** Resources whose objects were all copied. Owners of other kinds are assumed to exist. */
  readonly complete: readonly Resource[];
  readonly unseen: readonly string[];
  readonly isForeign?: boolean | undefined;
  /** The cluster's CA certificate, if the copy contains it. */
  readonly rootCa: string | undefined;
}

export function createCopyContext(dependencies: ComponentDependencies): ControllerContext {
  const { client, clock } = dependencies;
  const fixedMs = clock.wallMs();
  const fixed: Clock = {
    wallMs: () => fixedMs,
    monotonicMs: () => clock.monotonicMs(),
    schedule: (delayMs, callback) => clock.schedule(delayMs, callback),
  };
  const shared = { reader: client, informers: new Map(), accounts: new Map() };
  for (const account of WITH_FIXED_DATE)
    shared.accounts.set(account, new ControllerContext({ ...dependencies, clock: fixed }, shared));
  return new ControllerContext({ ...dependencies, clientFor: () => client }, shared);
}

/** Returns the controllers that the fork starts. */
export function createCopyControllers(
  { complete, unseen, isForeign, rootCa }: CopyControllerOptions,
  { context, events }: { readonly context: ControllerContext; readonly events: EventRecorder },
): readonly Controller[] {
  const settings = {
    addOns: controllerAddOns(),
    nodeLifecycle: NODE_LIFECYCLE,
    ...(rootCa !== undefined && { rootCa: () => rootCa }),
  };
  const parts = { context, recorder: () => events };
  const lacksObjects = (name: string): boolean =>
    (NEEDED_RESOURCES[name] ?? []).some(({ resource }) => unseen.includes(resource));
  return [
    ...immediateControllers(settings, parts),
    ...deferredControllers(settings, parts, complete),
  ]
    .filter(({ name }) => !(name in LEFT_OUT_CONTROLLERS) && !lacksObjects(name))
    .filter(({ name }) => !(isForeign && ONLY_IN_SAGONG.includes(name)));
}

/**
 * All controllers with their accounts and event sources. One group starts at once, because the
 * cluster's first pod needs it. The other group starts later.
 */
import type { KeyObject } from "node:crypto";
import {
  CLUSTER_TRUST_BUNDLES,
  DEVICE_TAINT_RULES,
  isServed,
  POD_CERTIFICATE_REQUESTS,
  type Resource,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
  VOLUME_ATTACHMENTS,
  VOLUME_SNAPSHOTS,
} from "@sagong/api";
import type { ControllerAccount } from "@sagong/api/access";
import { SERVICE_CIDRS, STORAGE_VERSION_MIGRATIONS } from "@sagong/api/kinds";
import { POD_IDENTITY_SIGNER } from "@sagong/api/extensions";
import type { NodeClient } from "@sagong/client/agent";
import type { Controller, ControllerContext, EventRecorder } from "@sagong/client/controller";
import { deriveAuthority } from "@sagong/client/pki";
import type { ControllerAddOns } from "./add-ons.ts";
import { AttachDetachController } from "./attach-detach/reconciler.ts";
import { BootstrapSigner } from "./bootstrap-signer/reconciler.ts";
import { BootstrapTokenCleaner } from "./bootstrap-token-cleaner/reconciler.ts";
import { CertificateApprovalController } from "./certificate-approval/reconciler.ts";
import { CertificateCleaner } from "./certificate-cleaner/reconciler.ts";
import {
  CertificateSigningController,
  type CertificateSigningOptions,
} from "./certificate-signing/reconciler.ts";
import { ClusterRoleAggregationController } from "./cluster-role-aggregation/reconciler.ts";
import { CronJobController } from "./cron-job/reconciler.ts";
import { CsiAttacher } from "./csi-attacher/reconciler.ts";
import { AgentDrivers } from "./csi-drivers/agent-drivers.ts";
import { CsiProvisioner } from "./csi-provisioner/reconciler.ts";
import { CsiResizer } from "./csi-resizer/reconciler.ts";
import { CsiSnapshotter } from "./csi-snapshotter/reconciler.ts";
import { DaemonSetController } from "./daemon-set/reconciler.ts";
import { DeploymentController } from "./deployment/reconciler.ts";
import { DeviceTaintEvictionController } from "./device-taint-eviction/reconciler.ts";
import { DisruptionController } from "./disruption/reconciler.ts";
import { StaleTargetController } from "./disruption/stale-disruption-targets.ts";
import { EndpointSliceMirroringController } from "./endpoint-slice-mirroring/reconciler.ts";
import { EndpointSliceController } from "./endpoint-slice/reconciler.ts";
import { EphemeralVolumeController } from "./ephemeral-volume/reconciler.ts";
import { GarbageCollector } from "./garbage-collector/reconciler.ts";
import { HorizontalPodAutoscalerController } from "./horizontal-pod-autoscaler/reconciler.ts";
import { JobController } from "./job/reconciler.ts";
import { LoadBalancerController } from "./load-balancer/reconciler.ts";
import { NamespaceController } from "./namespace/reconciler.ts";
import type { NodeRangeSettings } from "./node-ipam/node-ranges.ts";
import { NodeIpamController } from "./node-ipam/reconciler.ts";
import { NodeLifecycleController, type NodeLifecycleOptions } from "./node-lifecycle/reconciler.ts";
import { PersistentVolumeController } from "./persistent-volume/reconciler.ts";
import { PodCertificateCleaner } from "./pod-certificate-cleaner/reconciler.ts";
import { PodCertificateSigner } from "./pod-certificate-signing/reconciler.ts";
import { PodGarbageCollector } from "./pod-gc/reconciler.ts";
import { ReplicaSetController } from "./replica-set/reconciler.ts";
import { ReplicationManager } from "./replication-controller/reconciler.ts";
import { ResourceClaimController } from "./resource-claim/reconciler.ts";
import { ResourceQuotaController } from "./resource-quota/reconciler.ts";
import { RootCaPublisher } from "./root-ca-publisher/reconciler.ts";
import { ServiceAccountController } from "./service-account/reconciler.ts";
import { ServiceCidrController } from "./service-cidr/reconciler.ts";
import { StatefulSetController } from "./stateful-set/reconciler.ts";
import { StorageVersionMigrator } from "./storage-version-migration/reconciler.ts";
import type { TokenSecretDependencies } from "./token-secret/plan.ts";
import { TokenSecretController } from "./token-secret/reconciler.ts";
import { TrustBundlePublisher } from "./trust-bundle-publisher/reconciler.ts";
import { TtlAfterFinishedController } from "./ttl-after-finished/reconciler.ts";
import { PolicyStatusController } from "./validating-admission-policy-status/reconciler.ts";
import { VolumeSnapshotController } from "./volume-snapshot/reconciler.ts";

export interface ControllerSettings {
  readonly nodeLifecycle?: NodeLifecycleOptions;
  /** Settings for the nodes' pod address ranges. Default: none, each node brings its own range. */
  readonly nodeRanges?: NodeRangeSettings | undefined;
  /**
   * Address ranges for services of type LoadBalancer, at most one per IP family. Default: none,
   * such services get no address.
   */
  readonly loadBalancerPool?: readonly string[] | undefined;
  /**
   * Returns the current CA certificate in PEM format. Pods use it to verify the API server.
   * Default: no certificate is published.
   */
  readonly rootCa?: TokenSecretDependencies["rootCa"];
  /** Key and settings for signing certificates. Default: no certificates are signed. */
  readonly signing?: CertificateSigningOptions | undefined;
  /**
   * Opens a client for node agents. Default: none, and storage drivers are not called for volumes
   * or snapshots.
   */
  readonly openNodeClient?: (() => Promise<NodeClient>) | undefined;
  /**
   * Opens the key for service account tokens. API servers must accept this key. Default: secrets
   * get no tokens.
   */
  readonly openTokenKey?: (() => KeyObject) | undefined;
  readonly addOns?: ControllerAddOns | undefined;
}

export interface ControllerDependencies {
  readonly context: ControllerContext;
  /** Creates a recorder that writes as this account. `component` defaults to the account's name. */
  readonly recorder: (account: ControllerAccount, component?: string) => EventRecorder;
}

/** Controllers that start at once. */
export function immediateControllers(
  { nodeLifecycle, nodeRanges, loadBalancerPool, rootCa, addOns }: ControllerSettings,
  { context, recorder }: ControllerDependencies,
): readonly Controller[] {
  return [
    new DeploymentController(context, recorder("deployment-controller")),
    new ReplicaSetController(context, recorder("replicaset-controller")),
    new ReplicationManager(context, recorder("replication-controller")),
    new JobController(context, recorder("job-controller")),
    new CronJobController(context, recorder("cronjob-controller")),
    new TtlAfterFinishedController(context),
    ...(addOns?.immediate?.(context) ?? []),
    new DaemonSetController(context, recorder("daemon-set-controller", "daemonset-controller")),
    new StatefulSetController(context, recorder("statefulset-controller"), addOns),
    new DisruptionController(context, recorder("disruption-controller", "controllermanager")),
    new StaleTargetController(context),
    new HorizontalPodAutoscalerController(context, recorder("horizontal-pod-autoscaler")),
    new PersistentVolumeController(
      context,
      recorder("persistent-volume-binder", "persistentvolume-controller"),
    ),
    new EphemeralVolumeController(
      context,
      recorder("ephemeral-volume-controller", "ephemeral_volume"),
    ),
    new EndpointSliceController(
      context,
      recorder("endpointslice-controller", "endpoint-slice-controller"),
      addOns,
    ),
    new EndpointSliceMirroringController(
      context,
      recorder("endpointslicemirroring-controller", "endpoint-slice-mirroring-controller"),
    ),
    new NamespaceController(context),
    new NodeLifecycleController(context, recorder("node-controller"), nodeLifecycle),
    ...(nodeRanges
      ? [new NodeIpamController(context, recorder("node-controller", "cidrAllocator"), nodeRanges)]
      : []),
    ...(loadBalancerPool
      ? [new LoadBalancerController(context, recorder("service-controller"), loadBalancerPool)]
      : []),
    new PodGarbageCollector(context),
    new ResourceQuotaController(context),
    new ServiceAccountController(context),
    ...(rootCa ? [new RootCaPublisher(context, { rootCa })] : []),
  ];
}

/**
 * Controllers that start after a cluster's first pods. For example, the garbage collector is costly
 * because it watches every resource, and the first pods need no signed certificates. `resources`
 * lists what the API server serves. An informer for any other resource would never sync, for
 * example if --runtime-config disables its group.
 */
export function deferredControllers(
  settings: ControllerSettings,
  parts: ControllerDependencies,
  resources: readonly Resource[],
): readonly Controller[] {
  const { context, recorder } = parts;
  const serves = (...needed: readonly Resource[]): boolean =>
    needed.every((one) => isServed(resources, one));
  return [
    new GarbageCollector(
      context,
      recorder("generic-garbage-collector", "garbage-collector-controller"),
      resources,
    ),
    ...(serves(RESOURCE_CLAIMS)
      ? [
          new ResourceClaimController(
            context,
            recorder("resource-claim-controller", "resource_claim"),
          ),
        ]
      : []),
    ...(serves(DEVICE_TAINT_RULES, RESOURCE_CLAIMS, RESOURCE_SLICES)
      ? [new DeviceTaintEvictionController(context, recorder("device-taint-eviction-controller"))]
      : []),
    ...(serves(VOLUME_ATTACHMENTS)
      ? [new AttachDetachController(context, recorder("attachdetach-controller"))]
      : []),
    ...(serves(VOLUME_SNAPSHOTS)
      ? [
          new VolumeSnapshotController(
            context,
            recorder("volume-snapshot-controller", "snapshot-controller"),
          ),
        ]
      : []),
    ...(serves(VOLUME_ATTACHMENTS, VOLUME_SNAPSHOTS) ? driverControllers(settings, parts) : []),
    // An emulated older release may serve only the beta version.
    ...resources
      .filter(({ group }) => group === STORAGE_VERSION_MIGRATIONS.group)
      .map((served) => new StorageVersionMigrator(context, served)),
    ...(serves(SERVICE_CIDRS) ? [new ServiceCidrController(context)] : []),
    ...identityControllers(settings, context),
    ...(serves(CLUSTER_TRUST_BUNDLES, POD_CERTIFICATE_REQUESTS)
      ? podCertificateControllers(settings, context)
      : []),
    ...(settings.addOns?.deferred?.(context, serves) ?? []),
  ];
}

/** Controllers that call storage drivers. */
function driverControllers(
  { openNodeClient }: ControllerSettings,
  { context, recorder }: ControllerDependencies,
): readonly Controller[] {
  if (!openNodeClient) return [];
  const events = recorder("storage-driver-controller");
  const drivers = new AgentDrivers({ clock: context.clock, openNodeClient });
  return [
    new CsiAttacher(context, drivers),
    new CsiProvisioner(context, events, drivers),
    new CsiResizer(context, events, drivers),
    new CsiSnapshotter(context, events, drivers),
  ];
}

/** Controllers for identities: certificates, tokens, roles and admission policies. */
function identityControllers(
  { rootCa, signing, openTokenKey }: ControllerSettings,
  context: ControllerContext,
): readonly Controller[] {
  return [
    ...(openTokenKey ? [new TokenSecretController(context, { rootCa, openTokenKey })] : []),
    ...(signing ? [new CertificateSigningController(context, signing)] : []),
    new CertificateApprovalController(context),
    new CertificateCleaner(context),
    new ClusterRoleAggregationController(context),
    new PolicyStatusController(context),
    new BootstrapSigner(context),
    new BootstrapTokenCleaner(context),
  ];
}

/** Controllers for pod certificates and trust bundles. */
export function podCertificateControllers(
  { rootCa, signing }: ControllerSettings,
  context: ControllerContext,
): readonly Controller[] {
  const controllers = [
    new PodCertificateCleaner(context),
    new TrustBundlePublisher(context, {
      account: "kube-apiserver-serving-clustertrustbundle-publisher",
      signerName: "kubernetes.io/kube-apiserver-serving",
      read: () => rootCa?.(),
    }),
  ];
  if (!signing) return controllers;
  const authority = () => deriveAuthority(signing.authority(), POD_IDENTITY_SIGNER);
  return [
    ...controllers,
    new PodCertificateSigner(context, authority),
    new TrustBundlePublisher(context, {
      account: "pod-identity-signer",
      signerName: POD_IDENTITY_SIGNER,
      suffix: "ca",
      read: () => authority().pem,
    }),
  ];
}

/** Sagong's own annotations, labels and conditions. */
export {
  allowedBackupFolders,
  BACKUP,
  BACKUP_DUMP,
  BACKUP_FOLDERS,
  BACKUP_PAUSE,
  BACKUP_RESTORE,
  parseBackupHook,
  parseBackupPause,
  REHEARSAL_OF,
  RESTORE_ONLY,
  RESTORED_AT,
  type SavedClaim,
  savedClaimsOf,
  savedIdleClaim,
} from "./backup/backup-annotations.ts";
export {
  BACKUP_CONDITION,
  BACKUP_GRACE_MS,
  backupCondition,
  type BackupState,
  backupStateOf,
  isLoadingDump,
  LOADING_DUMP,
} from "./backup/backup-condition.ts";
export {
  BACKUP_CREDENTIALS,
  backupEntriesOf,
  BackupSettingError,
  type BackupSettings,
  parseBackupSettings,
} from "./backup/backup-settings.ts";
export { withPipefail } from "./backup/with-pipefail.ts";
export { CONFIGURATION_DIGEST, RESTART_ON_CHANGE } from "./compose/configuration-digest.ts";
export {
  type Health,
  HEALTH_CHECK,
  HEALTH_CONDITION,
  HEALTH_DEFAULTS,
  healthCheckText,
  healthConditionFields,
  healthOf,
  type HealthSettings,
  parseHealthCheck,
} from "./compose/health-check-annotation.ts";
export {
  isNetworkSysctl,
  NETWORK_SYSCTLS,
  parseNetworkSysctls,
  parseUlimits,
  type Ulimit,
  ULIMIT_NAMES,
  ULIMITS,
  UNLIMITED,
} from "./compose/kernel-annotations.ts";
export {
  annotatedHostname,
  HOST_GATEWAY,
  HOSTNAME,
  isHostname,
  isPeerName,
  JOIN_NETWORK,
  LINKS,
  linksText,
  NAMES,
  namesAnnotationError,
  namesText,
  type NetworkNames,
  OFFER_NETWORK,
  parseHostGateway,
  parseLinks,
  parseNames,
  PEER_NAME_FORM,
  PEERS_SUBDOMAIN,
  REPLICA_SUFFIX,
} from "./compose/pod-names.ts";
export { RECREATE, RECREATED_KINDS } from "./compose/recreate-annotation.ts";
export {
  parseRestartPolicy,
  RESTART_POLICY,
  RESTART_POLICY_FORMS,
  type RestartPolicy,
  restartPolicyOf,
  restartPolicyText,
} from "./compose/restart-policy-annotation.ts";
export {
  isStopRequested,
  RUN_REQUEST,
  runRequestOf,
  STOP_REQUEST,
} from "./compose/run-request-annotation.ts";
export { SERVICE_REVISION } from "./compose/service-revision.ts";
export {
  findDependencyFailures,
  hasFinished,
  hasStarted,
  type ServiceState,
  serviceState,
  serviceStateText,
} from "./compose/service-state.ts";
export {
  type FileUpdate,
  parseUpdatedFiles,
  UPDATED_FILES,
  updatedFilesText,
  UPDATES_MAX,
} from "./compose/updated-files.ts";
export {
  EXEC_AS,
  GROUP_ADD,
  parseGroupAdd,
  parseIdOrName,
  parseRunAs,
  RUN_AS,
  type UserAndGroup,
} from "./compose/user-annotations.ts";
export {
  ANONYMOUS_VOLUMES,
  COPY_FROM_IMAGE,
  type FileOwner,
  IMAGE_VOLUMES,
  parseCopyFromImage,
  parseImageVolumes,
  parseVolumeOwners,
  VOLUME_OWNERS,
  volumeOwnersText,
} from "./compose/volume-annotations.ts";
export {
  type AwaitedWorkload,
  isWaitingForWorkloads,
  parseWaitFor,
  pendingWorkloadsOf,
  WAIT_FOR,
  type WaitCondition,
  waitForText,
} from "./compose/wait-for-annotation.ts";
export {
  AWAITED_PORTS_MAX,
  type AwaitedPorts,
  OPTIONAL_PORT_WAIT_MS,
  parseWaitForPort,
  WAIT_FOR_PORT,
  waitForPortText,
} from "./compose/wait-for-port-annotation.ts";
export {
  ACME_REASONS,
  acmeMessagePrefix,
  acmeStatusOf,
  issuedAnnotations,
  type IssuedCertificate,
  readIssuedCertificate,
} from "./deploy/acme-certificate.ts";
export {
  ACME_CHALLENGES,
  ACME_DISABLED,
  ACME_ENABLE_COMMAND,
  ACME_SETTINGS,
  type AcmeHost,
  type AcmeSettings,
  findAcmeHost,
  formatAcmeHost,
  parseAcmeSettings,
} from "./deploy/acme-config-maps.ts";
export {
  ACME_RETRY,
  type AcmeRequest,
  acmeRequestsOfGateway,
  acmeRequestsOfIngress,
  asksForAcme,
  TLS_ACME,
} from "./deploy/acme-requests.ts";
export {
  type Deliveries,
  deliveriesOf,
  type Delivery,
  isNotifySecret,
  NOTIFIED,
  NOTIFY_ROLE,
  NOTIFY_SECRET,
  NOTIFY_TEST,
} from "./deploy/notifications.ts";
export { STAYS_ON_FULL_DISK, staysOnFullDisk } from "./deploy/full-disk-annotation.ts";
export {
  HEARTBEAT_TIMEOUT,
  heartbeatTimeoutError,
  heartbeatTimeoutMs,
  SERVICE_RESTART,
} from "./deploy/heartbeat-timeout.ts";
export { SSH_DESTINATION } from "./deploy/ssh-destination.ts";
export { releasePartOf } from "./deploy/release-parts.ts";
export {
  RELEASE,
  RELEASE_MANAGER,
  RELEASED_BY,
  type ReleaseFailure,
  type ReleaseSummary,
  releaseSummaryOf,
  TEMPLATE_DIGEST,
} from "./deploy/release-summary.ts";
export {
  type FetchResult,
  IMAGE_ACTIONS,
  type ImageAction,
  imageActionOf,
  imageActionPath,
  EXPIRE_IMAGES,
  isExpiredImage,
  isKeptImage,
  isSentImage,
  KEPT_IMAGES,
  type MissingBlob,
  parseSentImage,
  SENT_IMAGES_HOST,
  type SentBlob,
  type SentImageCause,
  sentImageReference,
} from "./deploy/sent-images.ts";
export {
  EVENT_DETAILS,
  type EventDetails,
  eventDetailsAnnotations,
  eventDetailsOf,
} from "./event-details.ts";
export { isHostImage } from "./host-image.ts";
export {
  HOST_PROCESS_CHECK,
  HOST_PROCESS_FORBIDDEN,
  POD_NETWORK_MISSING,
  PROCESS_HANDLER,
} from "./host-processes.ts";
export {
  FIX_PREFIX,
  POD_CHECK_CONDITION,
  POD_CHECK_PATH,
  podCheckFailure,
  type PodCheckResult,
  type PodCheckStep,
} from "./pod-check.ts";
export {
  IDLE_TIMEOUT,
  ON_DEMAND,
  parseIdleTimeoutMs,
  SERVICE_IN_USE,
  USE_REPORT_MS,
} from "./scale-to-zero.ts";
export {
  NODE_TUNNEL,
  VXLAN_PORT,
  WIREGUARD_DEVICE_PREFIX,
  WIREGUARD_KEY,
  WIREGUARD_PORT,
} from "./pod-tunnels.ts";
export { isSimulatedNode, REAL_NODES, SIMULATED, SIMULATED_TAINT } from "./simulated-node.ts";
export { ALL_PORTS, allPortsError, NAMES_SERVICE, PLACEHOLDER_PORT } from "./stable-address.ts";
export { CERTIFIED_SERVICES, POD_IDENTITY_SIGNER } from "./pod-identity.ts";

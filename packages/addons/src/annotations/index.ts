/** The annotations, labels and conditions of the add-ons, with their formats. Pure. */
export {
  ACME_REASONS,
  acmeStatusOf,
  issuedAnnotations,
  type IssuedCertificate,
  readIssuedCertificate,
} from "./acme/acme-certificate.ts";
export {
  ACME_CHALLENGES,
  ACME_DISABLED,
  ACME_ENABLE_COMMAND,
  ACME_SETTINGS,
  type AcmeSettings,
  findAcmeHost,
  formatAcmeHost,
  parseAcmeSettings,
} from "./acme/acme-config-maps.ts";
export {
  ACME_RETRY,
  type AcmeRequest,
  acmeRequestsOfGateway,
  acmeRequestsOfIngress,
  asksForAcme,
  TLS_ACME,
} from "./acme/acme-requests.ts";
export { issuedHostsOf } from "./acme/issued-hosts.ts";
export {
  BACKUP,
  BACKUP_DUMP,
  BACKUP_PAUSE,
  BACKUP_RESTORE,
  parseBackupHook,
  parseBackupPause,
  REHEARSAL_OF,
  RESTORE_ONLY,
  type SavedClaim,
  savedClaimsOf,
  savedIdleClaim,
} from "./backup/backup-annotations.ts";
export {
  BACKUP_CONDITION,
  BACKUP_GRACE_MS,
  withBackupConditions,
  type BackupState,
  backupStateOf,
  isLoadingDump,
  LOADING_DUMP,
} from "./backup/backup-condition.ts";
export {
  type BackupReply,
  type BackupRequest,
  type BackupResults,
  BACKUPS_PATH,
  type BackupSnapshot,
} from "./backup/backup-requests.ts";
export {
  BACKUP_CREDENTIALS,
  backupEntriesOf,
  BackupSettingError,
  type BackupSettings,
  parseBackupSettings,
} from "./backup/backup-settings.ts";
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
  ULIMITS,
} from "./compose/kernel-annotations.ts";
export {
  annotatedHostname,
  HOST_GATEWAY,
  HOSTNAME,
  isHostname,
  isPeerName,
  LINKS,
  linksText,
  NAMES,
  namesAnnotationError,
  namesText,
  type NetworkNames,
  parseHostGateway,
  parseLinks,
  parseNames,
  PEER_NAME_FORM,
  PEERS_SUBDOMAIN,
  REPLICA_SUFFIX,
} from "./compose/pod-names.ts";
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
  keepsStopped,
  resumeRequest,
  type Resumption,
  resumptionOf,
  RUN_REQUEST,
  runRequestOf,
  STOP_REQUEST,
} from "./compose/run-request-annotation.ts";
export { SERVICE_REVISION } from "./compose/service-revision.ts";
export {
  findDependencyFailures,
  hasFinished,
  hasStarted,
  serviceState,
  type ServiceState,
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
  type Deliveries,
  deliveriesOf,
  type Delivery,
  isNotifySecret,
  NOTIFIED,
  NOTIFY_ROLE,
  NOTIFY_SECRET,
  NOTIFY_TEST,
} from "./deploy/notifications.ts";
export {
  RELEASE_MANAGER,
  type ReleaseFailure,
  type ReleaseSummary,
  releaseSummaryOf,
  TEMPLATE_DIGEST,
} from "./deploy/release-summary.ts";
export {
  EXPIRE_IMAGES,
  type FetchResult,
  IMAGE_ACTIONS,
  type ImageAction,
  imageActionOf,
  imageActionPath,
  isExpiredImage,
  isKeptImage,
  KEPT_IMAGES,
  type MissingBlob,
  type SentBlob,
  type SentImageCause,
  sentImageReference,
} from "./deploy/sent-images.ts";
export { SSH_DESTINATION } from "./deploy/ssh-destination.ts";

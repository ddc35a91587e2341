/**
 * Validation of volume sources, one table per type (k8s.io/kubernetes validateVolumeSource).
 * Sources that no current release supports are still checked.
 */
import type {
  AWSElasticBlockStoreVolumeSource,
  AzureDiskVolumeSource,
  AzureFileVolumeSource,
  CephFSVolumeSource,
  CinderVolumeSource,
  CSIVolumeSource,
  EmptyDirVolumeSource,
  EphemeralVolumeSource,
  FCVolumeSource,
  FlexVolumeSource,
  FlockerVolumeSource,
  GCEPersistentDiskVolumeSource,
  GitRepoVolumeSource,
  GlusterfsVolumeSource,
  HostPathVolumeSource,
  ImageVolumeSource,
  ISCSIVolumeSource,
  NFSVolumeSource,
  PersistentVolumeClaimVolumeSource,
  PhotonPersistentDiskVolumeSource,
  PortworxVolumeSource,
  QuobyteVolumeSource,
  RBDVolumeSource,
  ScaleIOVolumeSource,
  StorageOSVolumeSource,
  Volume,
  VsphereVirtualDiskVolumeSource,
} from "../gen/core-v1.ts";
import { parentSegmentErrors, relativePathErrors } from "../meta/formats.ts";
import { dnsLabelErrors, dnsSubdomainErrors } from "../meta/names.ts";
import {
  combineChecks,
  checkRange,
  type Check,
  checkFields,
  checkFormat,
  isEmpty,
  oneOf,
  required,
  checkExactlyOne,
} from "../validation/checks.ts";
import { checkClaimTemplate } from "./persistent-volume-claim-spec.ts";
import {
  checkConfigFiles,
  checkPodFiles,
  checkProjected,
  checkSecretFiles,
} from "./volume-files.ts";

const NAMED = checkFields<{ readonly name?: string | undefined }>({ name: required() });
const LUN = checkRange(0, 255);

/** Zero means the whole disk, although the message does not say so. */
const PARTITION: Check<number> = (partition, at, errors) => {
  if (partition < 0 || partition > 255)
    errors.invalid(at, partition, "must be between 1 and 255, inclusive");
};

const HOST_PATH_TYPES = [
  "",
  "BlockDevice",
  "CharDevice",
  "Directory",
  "DirectoryOrCreate",
  "File",
  "FileOrCreate",
  "Socket",
];

export const checkHostPath: Check<HostPathVolumeSource> = ({ path, type = "" }, at, errors) => {
  if (isEmpty(path)) return errors.required(`${at}.path`);
  checkFormat(parentSegmentErrors)(path, `${at}.path`, errors);
  if (!HOST_PATH_TYPES.includes(type)) errors.notSupported(`${at}.type`, type, HOST_PATH_TYPES);
};

export const checkNfs: Check<NFSVolumeSource> = combineChecks(
  checkFields<NFSVolumeSource>({ server: required(), path: required() }),
  ({ path }, at, errors) => {
    if (!path?.startsWith("/"))
      errors.invalid(`${at}.path`, path ?? "", "must be an absolute path");
  },
);

const INITIATOR_FORMS: readonly (readonly [prefix: string, form: RegExp])[] = [
  ["iqn", /iqn\.\d{4}-\d{2}\.[a-zA-Z0-9.-]+:[^,;*&$|\s]+$/],
  ["eui", /^eui.[a-zA-Z0-9]{16}$/],
  ["naa", /^naa.[a-zA-Z0-9]{32}$/],
];

const INITIATOR: Check<string> = (name, at, errors) => {
  const form = INITIATOR_FORMS.find(([prefix]) => name.startsWith(prefix))?.[1];
  if (!form) errors.invalid(at, name, "must be valid format starting with iqn, eui, or naa");
  else if (!form.test(name)) errors.invalid(at, name, "must be valid format");
};

const ISCSI: Check<ISCSIVolumeSource> = combineChecks(
  checkFields<ISCSIVolumeSource>({ targetPortal: required(), iqn: required(INITIATOR), lun: LUN }),
  ({ chapAuthDiscovery, chapAuthSession, secretRef, initiatorName }, at, errors) => {
    if ((chapAuthDiscovery || chapAuthSession) && !secretRef) errors.required(`${at}.secretRef`);
    if (initiatorName !== undefined) INITIATOR(initiatorName, `${at}.initiatorname`, errors);
  },
);

const FC: Check<FCVolumeSource> = ({ targetWWNs = [], wwids = [], lun }, at, errors) => {
  const field = `${at}.targetWWNs`;
  if (targetWWNs.length === 0 && wwids.length === 0)
    errors.required(field, "must specify either targetWWNs or wwids, but not both");
  if (targetWWNs.length === 0) return;
  if (wwids.length > 0)
    errors.invalid(field, targetWWNs, "targetWWNs and wwids can not be specified simultaneously");
  if (lun === undefined) errors.required(`${at}.lun`, "lun is required if targetWWNs is specified");
  else LUN(lun, `${at}.lun`, errors);
};

const FLOCKER: Check<FlockerVolumeSource> = ({ datasetName = "", datasetUUID }, at, errors) => {
  if (!datasetName && !datasetUUID)
    errors.required(at, "one of datasetName and datasetUUID is required");
  if (datasetName && datasetUUID) {
    const why = "datasetName and datasetUUID can not be specified simultaneously";
    errors.invalid(at, "resource", why);
  }
  if (datasetName.includes("/"))
    errors.invalid(`${at}.datasetName`, datasetName, "must not contain '/'");
};

const QUOBYTE: Check<QuobyteVolumeSource> = ({ registry, tenant = "", volume }, at, errors) => {
  const why = "must be a host:port pair or multiple pairs separated by commas";
  if (isEmpty(registry)) errors.required(`${at}.registry`, why);
  else if (tenant.length > 64) {
    const size = "must be a UUID and may not exceed a length of 64 characters";
    errors.required(`${at}.tenant`, size);
  } else if (!registry.split(",").every((pair) => /^(?:[^:]*|\[.*\]):[^:]*$/.test(pair)))
    errors.invalid(`${at}.registry`, registry, why);
  if (isEmpty(volume)) errors.required(`${at}.volume`);
};

const FLEX: Check<FlexVolumeSource> = combineChecks(
  checkFields<FlexVolumeSource>({ driver: required() }),
  ({ options = {} }, at, errors) => {
    for (const key of Object.keys(options)) {
      const domain = `.${key.split("/", 1)[0]?.toLowerCase()}`;
      if (!/\.(?:kubernetes|k8s)\.io$/.test(domain)) continue;
      const why = "kubernetes.io and k8s.io namespaces are reserved";
      errors.invalid(`${at}.options[${key}]`, key, why);
    }
  },
);

const MANAGED_DISK =
  "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}";
const BLOB = "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd";

const AZURE_DISK: Check<AzureDiskVolumeSource> = combineChecks(
  checkFields<AzureDiskVolumeSource>({
    diskName: required(),
    diskURI: required(),
    cachingMode: oneOf("None", "ReadOnly", "ReadWrite"),
    kind: oneOf("Dedicated", "Managed", "Shared"),
  }),
  ({ kind, diskURI }, at, errors) => {
    if (kind === undefined) return;
    const form = kind === "Managed" ? MANAGED_DISK : BLOB;
    const start = kind === "Managed" ? "/subscriptions/" : "https://";
    if (!diskURI?.startsWith(start)) errors.notSupported(`${at}.diskURI`, diskURI ?? "", [form]);
  },
);

const MAX_DRIVER = 63;

export const checkCsiDriver: Check<string> = (driver, at, errors) => {
  if (driver.length > MAX_DRIVER) errors.tooLong(at, MAX_DRIVER);
  for (const why of dnsSubdomainErrors(driver.toLowerCase())) errors.invalid(at, driver, why);
};

/** Checks the first source, in Kubernetes' order. Every further source is reported as an error. */
export const checkVolumeSource: Check<Volume> = checkExactlyOne<Volume>(
  {
    emptyDir: ({ sizeLimit }: EmptyDirVolumeSource, at, errors) => {
      if (sizeLimit?.startsWith("-"))
        errors.forbidden(`${at}.sizeLimit`, "SizeLimit field must be a valid resource quantity");
    },
    hostPath: checkHostPath,
    gitRepo: checkFields<GitRepoVolumeSource>({
      repository: required(),
      directory: checkFormat(relativePathErrors),
    }),
    gcePersistentDisk: checkFields<GCEPersistentDiskVolumeSource>({
      pdName: required(),
      partition: PARTITION,
    }),
    awsElasticBlockStore: checkFields<AWSElasticBlockStoreVolumeSource>({
      volumeID: required(),
      partition: PARTITION,
    }),
    secret: checkSecretFiles,
    nfs: checkNfs,
    iscsi: ISCSI,
    glusterfs: checkFields<GlusterfsVolumeSource>({ endpoints: required(), path: required() }),
    flocker: FLOCKER,
    persistentVolumeClaim: checkFields<PersistentVolumeClaimVolumeSource>({
      claimName: required(),
    }),
    rbd: checkFields<RBDVolumeSource>({ monitors: required(), image: required() }),
    cinder: checkFields<CinderVolumeSource>({ volumeID: required(), secretRef: NAMED }),
    cephfs: checkFields<CephFSVolumeSource>({ monitors: required() }),
    quobyte: QUOBYTE,
    downwardAPI: checkPodFiles,
    fc: FC,
    flexVolume: FLEX,
    configMap: checkConfigFiles,
    azureFile: checkFields<AzureFileVolumeSource>({
      secretName: required(),
      shareName: required(),
    }),
    vsphereVolume: checkFields<VsphereVirtualDiskVolumeSource>({ volumePath: required() }),
    photonPersistentDisk: checkFields<PhotonPersistentDiskVolumeSource>({ pdID: required() }),
    portworxVolume: checkFields<PortworxVolumeSource>({ volumeID: required() }),
    azureDisk: AZURE_DISK,
    storageos: checkFields<StorageOSVolumeSource>({
      volumeName: required(checkFormat(dnsLabelErrors)),
      volumeNamespace: checkFormat(dnsLabelErrors),
      secretRef: NAMED,
    }),
    projected: checkProjected,
    scaleIO: checkFields<ScaleIOVolumeSource>({
      gateway: required(),
      system: required(),
      volumeName: required(),
    }),
    csi: checkFields<CSIVolumeSource>({
      driver: required(checkCsiDriver),
      nodePublishSecretRef: NAMED,
    }),
    ephemeral: checkFields<EphemeralVolumeSource>({
      volumeClaimTemplate: required(checkClaimTemplate),
    }),
    image: checkFields<ImageVolumeSource>({
      reference: required(),
      pullPolicy: oneOf("Always", "IfNotPresent", "Never"),
    }),
  },
  { none: "must specify a volume type", many: "may not specify more than 1 volume type" },
);

/** Volumes that consist of files: keys of config maps and secrets, and fields of the pod. */
import type {
  ClusterTrustBundleProjection,
  ConfigMapVolumeSource,
  DownwardAPIProjection,
  DownwardAPIVolumeFile,
  DownwardAPIVolumeSource,
  KeyToPath,
  PodCertificateProjection,
  ProjectedVolumeSource,
  SecretVolumeSource,
  ServiceAccountTokenProjection,
  VolumeProjection,
} from "../gen/core-v1.ts";
import { volumePathErrors } from "../meta/formats.ts";
import {
  combineChecks,
  type Check,
  checkEach,
  checkFields,
  checkFormat,
  isEmpty,
  oneOf,
  required,
} from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { checkLabelSelector } from "../validation/label-selector.ts";
import { checkFileField, checkFileResource } from "./downward-api.ts";
import {
  checkSignerName,
  checkUserAnnotations,
  maxCertificateSeconds,
  POD_CERTIFICATE_SECONDS,
  trustBundleNameErrors,
} from "./signers.ts";

const MODE: Check<number> = (mode, at, errors) => {
  if (mode < 0 || mode > 0o777)
    errors.invalid(at, mode, "must be a number between 0 and 0777 (octal), both inclusive");
};
const PATH = checkFormat(volumePathErrors);

const KEYS = checkEach(
  checkFields<KeyToPath>({ key: required(), path: required(PATH), mode: MODE }),
);

const FILE = checkFields<DownwardAPIVolumeFile>({
  path: required(PATH),
  fieldRef: checkFileField,
  resourceFieldRef: checkFileResource,
});

/** Kubernetes reports file errors at the path of the volume, not of the individual file. */
const FILES: Check<readonly DownwardAPIVolumeFile[]> = (files, items, errors) => {
  const at = items.slice(0, -".items".length);
  for (const file of files) {
    FILE(file, at, errors);
    if (file.fieldRef && file.resourceFieldRef) {
      const why = "fieldRef and resourceFieldRef can not be specified simultaneously";
      errors.invalid(at, "resource", why);
    } else if (!file.fieldRef && !file.resourceFieldRef)
      errors.required(at, "one of fieldRef and resourceFieldRef is required");
    if (file.mode !== undefined) MODE(file.mode, `${at}.mode`, errors);
  }
};

export const checkSecretFiles: Check<SecretVolumeSource> = checkFields<SecretVolumeSource>({
  secretName: required(),
  defaultMode: MODE,
  items: KEYS,
});

export const checkConfigFiles: Check<ConfigMapVolumeSource> = checkFields<ConfigMapVolumeSource>({
  name: required(),
  defaultMode: MODE,
  items: KEYS,
});

export const checkPodFiles: Check<DownwardAPIVolumeSource> = checkFields<DownwardAPIVolumeSource>({
  defaultMode: MODE,
  items: FILES,
});

const NAMED = checkFields<{
  readonly name?: string | undefined;
  readonly items?: readonly KeyToPath[] | undefined;
}>({ name: required(), items: KEYS });

const MIN_TOKEN_SECONDS = 600;
const MAX_TOKEN_SECONDS = 2 ** 32;

const TOKEN = checkFields<ServiceAccountTokenProjection>({
  expirationSeconds: (seconds, at, errors) => {
    if (seconds < MIN_TOKEN_SECONDS)
      errors.invalid(at, seconds, "may not specify a duration less than 10 minutes");
    if (seconds > MAX_TOKEN_SECONDS)
      errors.invalid(at, seconds, "may not specify a duration larger than 2^32 seconds");
  },
});

const BUNDLE: Check<ClusterTrustBundleProjection> = combineChecks(
  ({ name, signerName, labelSelector }, at, errors) => {
    if (name === undefined && signerName === undefined)
      errors.required(at, "either name or signerName must be specified");
    else if (name !== undefined && signerName !== undefined)
      errors.invalid(at, { name, signerName }, "only one of name and signerName may be used");
    else if (name !== undefined && labelSelector) {
      const why = "labelSelector must be unset if name is specified";
      errors.invalid(`${at}.labelSelector`, labelSelector, why);
    }
  },
  checkFields<ClusterTrustBundleProjection>({
    name: (name, at, errors) => {
      const signer = name.split(":").slice(0, -1).join("/");
      for (const why of trustBundleNameErrors(name, signer))
        errors.invalid(at, name, `not a valid clustertrustbundlename: ${why}`);
    },
    signerName: checkSignerName,
    labelSelector: checkLabelSelector,
    path: required(PATH),
  }),
);

const CERTIFICATE_PATHS = ["credentialBundlePath", "keyPath", "certificateChainPath"] as const;

const CERTIFICATE: Check<PodCertificateProjection> = combineChecks(
  checkFields<PodCertificateProjection>({
    signerName: required(checkSignerName),
    userAnnotations: checkUserAnnotations,
    keyType: required(
      oneOf("RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"),
    ),
    credentialBundlePath: PATH,
    keyPath: PATH,
    certificateChainPath: PATH,
  }),
  ({ signerName, maxExpirationSeconds: seconds }, at, errors) => {
    const { min } = POD_CERTIFICATE_SECONDS;
    const max = maxCertificateSeconds(signerName);
    if (seconds === undefined || (seconds >= min && seconds <= max)) return;
    const bound = seconds < min ? `>= ${min}` : `<= ${max}`;
    const why = `if provided, maxExpirationSeconds must be ${bound}`;
    errors.invalid(`${at}.maxExpirationSeconds`, seconds, why);
  },
  (certificate, at, errors) => {
    if (CERTIFICATE_PATHS.some((name) => certificate[name])) return;
    const why = "specify at least one of credentialBundlePath, keyPath, and certificateChainPath";
    errors.required(at, why);
  },
);

const PROJECTION = checkFields<VolumeProjection>({
  secret: NAMED,
  configMap: NAMED,
  downwardAPI: checkFields<DownwardAPIProjection>({ items: FILES }),
  serviceAccountToken: TOKEN,
  clusterTrustBundle: BUNDLE,
  podCertificate: CERTIFICATE,
});

/** Several sources share one folder, so each path can occur only once. */
export const checkProjected: Check<ProjectedVolumeSource> = (projected, at, errors) => {
  if (projected.defaultMode !== undefined) MODE(projected.defaultMode, `${at}.defaultMode`, errors);
  const seen = new Set<string>();
  for (const [i, source] of (projected.sources ?? []).entries()) {
    const field = `${at}.sources[${i}]`;
    PROJECTION(source, field, errors);
    // Kubernetes also reports an invalid token path as an error of the volume itself.
    const { serviceAccountToken: token } = source;
    if (token && isEmpty(token.path)) errors.required(`${at}.path`);
    else if (token) PATH(token.path, `${at}.path`, errors);
    checkPaths(source, { at, errors, seen });
    if (Object.values(source).filter((one) => one !== undefined).length > 1)
      errors.forbidden(field, "may not specify more than 1 volume type per source");
  }
};

interface PathCheckContext {
  readonly at: string;
  readonly errors: FieldErrors;
  readonly seen: Set<string>;
}

function checkPaths(source: VolumeProjection, { at, errors, seen }: PathCheckContext): void {
  const { secret, configMap, downwardAPI, clusterTrustBundle, podCertificate } = source;
  const paths: readonly (readonly [path: string | undefined, told: string | undefined])[] = [
    ...(secret?.items ?? []).map(({ path }) => [path, secret?.name] as const),
    ...(configMap?.items ?? []).map(({ path }) => [path, configMap?.name] as const),
    ...(downwardAPI?.items ?? []).map(({ path }) => [path, path] as const),
    [clusterTrustBundle?.path, clusterTrustBundle?.path],
    ...CERTIFICATE_PATHS.map((name) => [podCertificate?.[name], podCertificate?.[name]] as const),
  ];
  for (const [path, told = ""] of paths) {
    if (!path) continue;
    if (seen.has(path)) errors.invalid(at, told, "conflicting duplicate paths");
    seen.add(path);
  }
}

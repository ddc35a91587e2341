/**
 * Containers of all types (k8s.io/kubernetes validateContainerCommon, v1/defaults.go). Tables hold
 * the checks of single fields. Checks that depend on the rest of the pod are functions below.
 */
import type {
  Container,
  ContainerRestartRule,
  ContainerRestartRuleOnExitCodes,
  PodSpec,
  Volume,
} from "../gen/core-v1.ts";
import { dnsLabelErrors } from "../meta/names.ts";
import {
  type Check,
  checkEach,
  checkFields,
  checkFormat,
  oneOf,
  required,
} from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { type TypeDefinition, withDefaults } from "../validation/type-definition.ts";
import { checkPorts } from "./container-port.ts";
import { checkVariables, checkVariableSources } from "./env-var.ts";
import { PROBES } from "./probe.ts";
import { checkLifecycle } from "./probe-and-lifecycle-handlers.ts";
import { checkClaims, checkContainerResources } from "./resource-requirements.ts";
import { checkSecurityContext } from "./security-context.ts";
import { checkMounts } from "./volume-mounts.ts";

export const CONTAINER: TypeDefinition<Container> = {
  complete: (container) =>
    withDefaults(container, {
      terminationMessagePath: "/dev/termination-log",
      terminationMessagePolicy: "File",
      imagePullPolicy: container.imagePullPolicy ?? defaultPullPolicy(container.image ?? ""),
      resources: {},
    }),
};

const MAX_IMAGE_CHARACTERS = 255;
const IMAGE = imageNamePattern();

/** The form of an image name without a digest: `registry:port/path/name:tag`. */
function imageNamePattern(): RegExp {
  const part = "[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*";
  return new RegExp(`^(?:[A-Za-z0-9.-]+(?::\\d+)?/)?${part}(?:/${part})*(?::[\\w.-]+)?$`);
}

/**
 * Returns the default pull policy. The policy is `Always` for `:latest` and for untagged images,
 * because such a name may later refer to another image. An invalid name is treated like an image
 * with a fixed tag.
 */
export function defaultPullPolicy(image: string): string {
  const name = image.slice(image.lastIndexOf("/") + 1);
  if (name.includes("@")) return "IfNotPresent";
  const tag = name.includes(":") ? name.slice(name.indexOf(":") + 1) : "latest";
  const isLatest = tag === "latest" && image.length <= MAX_IMAGE_CHARACTERS && IMAGE.test(image);
  return isLatest ? "Always" : "IfNotPresent";
}

/** The parts of a pod that the checks of its containers need. */
export interface PodContext {
  readonly errors: FieldErrors;
  readonly spec: PodSpec;
  /** The valid volumes, by name. */
  readonly volumes: ReadonlyMap<string, Volume>;
  /** False for templates, in which some required fields may still be missing. */
  readonly isPod: boolean;
}

const BEFORE_MOUNTS = checkFields<Container>({
  name: required(checkFormat(dnsLabelErrors)),
  image: required(),
  terminationMessagePolicy: oneOf("File", "FallbackToLogsOnError"),
  ports: checkPorts,
  env: checkVariables,
  envFrom: checkVariableSources,
});

const AFTER_MOUNTS = checkFields<Container>({
  imagePullPolicy: oneOf("Always", "IfNotPresent", "Never"),
  resources: checkContainerResources,
  securityContext: checkSecurityContext,
});

/** Checks that apply to all containers: main, init and ephemeral ones. */
export function checkContainer(container: Container, at: string, pod: PodContext): void {
  const { errors, spec } = pod;
  BEFORE_MOUNTS(container, at, errors);
  checkMounts(container, at, pod);
  AFTER_MOUNTS(container, at, errors);
  const { image = "", resources, resizePolicy, securityContext } = container;
  if (resources?.claims) {
    const names = (spec.resourceClaims ?? []).map(({ name }) => name);
    checkClaims(resources.claims, { at: `${at}.resources.claims`, errors }, names);
  }
  if (resizePolicy) checkResizePolicy(container, at, pod);
  if (securityContext?.procMount === "Unmasked" && spec.hostUsers !== false) {
    const why = "`hostUsers` must be false to use `Unmasked`";
    errors.invalid(`${at}.securityContext.procMount`, "Unmasked", why);
  }
  // Templates may have spaces here, because earlier releases accepted them.
  if (pod.isPod && image !== image.trim())
    errors.invalid(`${at}.image`, image, "must not have leading or trailing whitespace");
}

const RESIZED = oneOf("cpu", "memory");
const RESIZES = oneOf("NotRequired", "RestartContainer");

function checkResizePolicy(
  { resizePolicy = [] }: Container,
  container: string,
  { errors, spec }: PodContext,
): void {
  const at = `${container}.resizePolicy`;
  const seen = new Set<string>();
  for (const [i, { resourceName = "", restartPolicy = "" }] of resizePolicy.entries()) {
    if (seen.has(resourceName)) errors.duplicate(`${at}[${i}]`, resourceName);
    seen.add(resourceName);
    RESIZED(resourceName, at, errors);
    RESIZES(restartPolicy, at, errors);
    if (spec.restartPolicy === "Never" && restartPolicy !== "NotRequired") {
      const why = "must be 'NotRequired' when `restartPolicy` is 'Never'";
      errors.invalid(at, restartPolicy, why);
    }
  }
}

const GRACE_SECONDS = 30;
const PROBE_NAMES = ["livenessProbe", "readinessProbe", "startupProbe"] as const;

/** Checks for containers that run as long as the pod: main containers and sidecars. */
export function checkLongRunningContainer(
  container: Container,
  at: string,
  { errors, spec }: PodContext,
): void {
  const { terminationGracePeriodSeconds: graceSeconds = GRACE_SECONDS } = spec;
  if (container.lifecycle)
    checkLifecycle(container.lifecycle, `${at}.lifecycle`, { errors, graceSeconds });
  for (const name of PROBE_NAMES) {
    const probe = container[name];
    if (probe) PROBES[name](probe, `${at}.${name}`, errors);
  }
}

/**
 * Refuses lifecycle hooks and probes in init containers, because such containers end before either
 * would be used.
 */
export function forbidHooksAndProbes(
  container: Container,
  at: string,
  { errors }: PodContext,
): void {
  for (const name of ["lifecycle", ...PROBE_NAMES] as const) {
    const why = "may not be set for init containers without restartPolicy=Always";
    if (container[name]) errors.forbidden(`${at}.${name}`, why);
  }
}

const POLICIES = oneOf("Always", "Never", "OnFailure");
const MAX_RULES = 20;
const MAX_CODES = 255;

const RULES: Check<readonly ContainerRestartRule[]> = checkEach(
  checkFields<ContainerRestartRule>({
    action: oneOf("Restart", "RestartAllContainers"),
    exitCodes: required(
      checkFields<ContainerRestartRuleOnExitCodes>({
        operator: oneOf("In", "NotIn"),
        values: (codes, at, errors) => {
          if (codes.length > MAX_CODES) errors.tooMany(at, codes.length, MAX_CODES);
        },
      }),
      "must be specified",
    ),
  }),
);

/** Whether this container's exit can restart all containers in its pod (KEP-5532). */
export function mayRestartAll({ restartPolicyRules = [] }: Container): boolean {
  return restartPolicyRules.some(({ action }) => action === "RestartAllContainers");
}

/** A container's own restart policy, which overrides the pod's (KEP-5307). */
export function checkRestartPolicy(container: Container, at: string, { errors }: PodContext): void {
  const { restartPolicy, restartPolicyRules: rules = [] } = container;
  if (restartPolicy !== undefined) POLICIES(restartPolicy, `${at}.restartPolicy`, errors);
  else if (rules.length > 0) {
    const why = "must specify restartPolicy when restart rules are used";
    errors.required(`${at}.restartPolicy`, why);
  }
  if (rules.length > MAX_RULES) errors.tooMany(`${at}.restartPolicyRules`, rules.length, MAX_RULES);
  RULES(rules, `${at}.restartPolicyRules`, errors);
}

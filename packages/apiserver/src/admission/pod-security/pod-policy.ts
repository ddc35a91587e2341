/** The pod security policy in a namespace's labels (k8s.io/pod-security-admission, api/helpers.go). Pure. */
import type { Labels } from "@sagong/api/selectors";
import type { FieldErrors } from "@sagong/api/validation";

const LEVELS = ["privileged", "baseline", "restricted"] as const;

/** A security level. Levels later in the list are stricter. */
export type Level = (typeof LEVELS)[number];

export interface LevelVersion {
  readonly level: Level;
  /** `latest`, or `v1.x`. */
  readonly version: string;
}

export interface PodPolicy {
  /** Pods that violate this level are refused. */
  readonly enforce: LevelVersion;
  /** Violations are recorded in the audit log. */
  readonly audit: LevelVersion;
  /** Violations cause a warning to the client. */
  readonly warn: LevelVersion;
}

export const MODES: readonly (keyof PodPolicy)[] = ["enforce", "audit", "warn"];
export const PREFIX = "pod-security.kubernetes.io/";

export function levelVersionText({ level, version }: LevelVersion): string {
  return `${level}:${version}`;
}

export function isStricter(a: Level, b: Level): boolean {
  return LEVELS.indexOf(a) > LEVELS.indexOf(b);
}

/** Parses a level; undefined if it is unknown. */
export function levelOf(text: string): Level | undefined {
  return LEVELS.find((level) => level === text);
}

export function isVersion(text: string): boolean {
  return /^(?:latest|v1\.(?:0|[1-9]\d*))$/.test(text);
}

export const LEVEL_FORM: string = `must be one of ${LEVELS.join(", ")}`;
export const VERSION_FORM = 'must be "latest" or "v1.x"';

/** The policy of a namespace. Invalid labels are reported in `errors`, and the strictest interpretation applies. */
export function policyOf(
  labels: Labels = {},
  defaults: PodPolicy,
  errors?: FieldErrors,
): PodPolicy {
  const read = (mode: keyof PodPolicy, safest: Level): LevelVersion => {
    const [levelText, version] = [labels[PREFIX + mode], labels[`${PREFIX}${mode}-version`]];
    const level = levelText === undefined ? defaults[mode].level : levelOf(levelText);
    if (level === undefined)
      errors?.invalid(`metadata.labels[${PREFIX}${mode}]`, levelText, LEVEL_FORM);
    const isKnown = version === undefined || isVersion(version);
    if (!isKnown)
      errors?.invalid(`metadata.labels[${PREFIX}${mode}-version]`, version, VERSION_FORM);
    return {
      level: level ?? safest,
      version: isKnown ? (version ?? defaults[mode].version) : "latest",
    };
  };
  const enforce = read("enforce", "restricted");
  const [audit, warn] = [read("audit", "privileged"), read("warn", "privileged")];
  // If the enforced level is stricter than the warning level, warn at the enforced level. Workloads
  // whose pods will be refused then get a warning.
  const isEnforced = levelOf(labels[`${PREFIX}enforce`] ?? "") !== undefined;
  const saysNothing = labels[`${PREFIX}warn`] === undefined;
  if (!isEnforced || !saysNothing || !isStricter(enforce.level, warn.level))
    return { enforce, audit, warn };
  const { version } = labels[`${PREFIX}warn-version`] === undefined ? enforce : warn;
  return { enforce, audit, warn: { level: enforce.level, version } };
}

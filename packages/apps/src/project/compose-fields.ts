/**
 * Rewrites an explanation so that it names compose attributes instead of manifest fields. The
 * compose file is the file that the user can change. Pure.
 */

/** Maps container fields to the compose attributes that set them. */
const ATTRIBUTES: Readonly<Record<string, string>> = {
  args: "command",
  env: "environment",
  envFrom: "env_file",
  image: "image",
  imagePullPolicy: "pull_policy",
  livenessProbe: "healthcheck",
  ports: "ports",
  readinessProbe: "healthcheck",
  "resources.limits.memory": "mem_limit",
  startupProbe: "healthcheck",
  volumeMounts: "volumes",
};

const FIELD =
  /(?:spec\.containers\[0\]|spec\.template\.spec\.containers\[[-\w]+\])\.(resources\.limits\.memory|\w+)(?:\.\w+|\[\d+\])*/g;

export interface ComposeService {
  readonly name: string;
  /** Whether the service has an `entrypoint`. It becomes the container's `command`. */
  readonly hasEntrypoint: boolean;
}

/** Fields without a matching compose attribute stay unchanged. */
export function useComposeFieldNames(text: string, service: ComposeService): string {
  const named = text.replaceAll("[spec.containers[0]]", `[services.${service.name}]`);
  return named.replaceAll(FIELD, (field: string, name: string) => {
    const attribute =
      name === "command" ? (service.hasEntrypoint ? "entrypoint" : "command") : ATTRIBUTES[name];
    return attribute === undefined ? field : `services.${service.name}.${attribute}`;
  });
}

const OBJECT = String.raw`(?:pod|deployment|statefulset|daemonset|job)/([-.a-z0-9]*[a-z0-9])`;
/** Commands that `sagong dev` has, too. */
const COMMAND = new RegExp(
  String.raw`kubectl (logs|exec) ${OBJECT}(?: (?:-[cn] [-\w]+|--previous|--(?= )))*`,
  "g",
);
/** Other commands, such as `sagong why pod/web-1`, need the name of the object. */
const MENTION = new RegExp(String.raw`(?<!(?:sagong|kubectl) .*)\b${OBJECT}`, "g");

/** `services` maps each workload name and pod name to its service. */
export function useServiceNames(line: string, services: ReadonlyMap<string, string>): string {
  return line
    .replaceAll(COMMAND, (all: string, verb: string, name: string) => {
      const service = services.get(name);
      return service === undefined ? all : `sagong dev ${verb} ${service}`;
    })
    .replaceAll(MENTION, (all: string, name: string) => services.get(name) ?? all);
}

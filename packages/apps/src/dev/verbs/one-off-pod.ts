/** The pod of the verb `run`. Pure. */
import {
  ANONYMOUS_VOLUMES,
  HEALTH_CHECK,
  NAMES,
  namesText,
  parseNames,
  RESTART_POLICY,
  SERVICE_REVISION,
} from "@sagong/addons/annotations";
import { OFFER_NETWORK } from "@sagong/api/extensions";
import type { Container, Pod, PodTemplateSpec } from "@sagong/api/gen/core-v1";
import { ONE_OFF_LABEL, SERVICE } from "../../project/project-apps.ts";

export interface OneOffOptions {
  readonly service: string;
  readonly namespace: string;
  /** Label of the project. */
  readonly label: string;
  /** If empty, the service's command is used. */
  readonly command: readonly string[];
  /** If undefined, the service's entrypoint is used. */
  readonly entrypoint?: readonly string[] | undefined;
  readonly variables: ReadonlyMap<string, string>;
  readonly workdir?: string | undefined;
  readonly tty: boolean;
}

/** Annotations that only make sense for the service's own containers. */
const LEFT_OUT: readonly string[] = [
  ANONYMOUS_VOLUMES,
  HEALTH_CHECK,
  OFFER_NETWORK,
  RESTART_POLICY,
];
/** Leaves room for the end of a generated name. */
const NAME_LENGTH_MAX = 50;

/** The container is not restarted, publishes no ports, and is not reached by the service's name. */
export function oneOffPod({ metadata = {}, spec }: PodTemplateSpec, oneOff: OneOffOptions): Pod {
  const { app: _app, ...labels } = metadata.labels ?? {};
  const kept = Object.entries(metadata.annotations ?? {}).filter(
    ([name]) => !LEFT_OUT.includes(name),
  );
  const [first = { name: "" }, ...others] = spec?.containers ?? [];
  const name = `${first.name.slice(0, NAME_LENGTH_MAX)}-run`;
  const networks = [...parseNames(metadata.annotations?.[NAMES] ?? "").keys()];
  const names = namesText(new Map(networks.map((network) => [network, [name]])));
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      generateName: `${name}-`,
      namespace: oneOff.namespace,
      labels: { ...labels, [ONE_OFF_LABEL]: oneOff.label },
      annotations: {
        // Marks the pod of a Compose service, which gets no API token.
        [SERVICE_REVISION]: "run",
        ...Object.fromEntries(kept),
        ...(names === "" ? {} : { [NAMES]: names }),
        [SERVICE]: oneOff.service,
      },
    },
    spec: {
      ...spec,
      restartPolicy: "Never",
      containers: [oneOffContainer(first, oneOff), ...others],
    },
  };
}

function oneOffContainer(container: Container, oneOff: OneOffOptions): Container {
  const { command, entrypoint, variables, workdir, tty } = oneOff;
  const { ports: _ports, readinessProbe: _probe, args, env = [], ...rest } = container;
  // A new entrypoint also drops the service's command. With an empty entrypoint, the command runs
  // as the program.
  const program = entrypoint && { command: [...entrypoint, ...command].map(escapeDollarSigns) };
  const words = command.length > 0 ? command.map(escapeDollarSigns) : args;
  return {
    ...rest,
    ...(program ?? (words ? { args: words } : {})),
    ...(workdir === undefined ? {} : { workingDir: workdir }),
    env: [
      ...env.filter(({ name }) => !variables.has(name)),
      ...[...variables].map(([name, value]) => ({ name, value: escapeDollarSigns(value) })),
    ],
    stdin: true,
    stdinOnce: true,
    tty,
  };
}

/** Kubernetes substitutes `$(NAME)`, and replaces `$$` with a single `$`. */
function escapeDollarSigns(text: string): string {
  return text.replaceAll("$", () => "$$");
}

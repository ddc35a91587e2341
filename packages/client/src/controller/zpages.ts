/**
 * /statusz and /flagz of a component (KEP-4827, KEP-4828): its versions, uptime, paths and flags.
 * The default format is plain text. Programs can request a `Statusz` or `Flagz` of `config.k8s.io`
 * with `Accept: application/json;g=config.k8s.io;v=v1beta1;as=Statusz`.
 */
import { type AcceptedType, parseAcceptHeader, ApiError, parseEmulatedMinor } from "@sagong/api";
import { KUBERNETES_YAML, writeJson } from "@sagong/api/codec";
import { type Clock, KUBERNETES_VERSION } from "@sagong/base";
import { buildInfo } from "@sagong/base/real";
import { stringify } from "yaml";

/** Maps flag names, without leading dashes, to their values in command-line form. */
export type FlagTexts = Readonly<Record<string, string>>;

export interface ZPagesOptions {
  /** Name of the component in Kubernetes, such as `kube-scheduler`. */
  readonly component: string;
  /** Other paths of the component's server. */
  readonly paths: readonly string[];
  /** Flags to show on /flagz. Default: no flags. */
  readonly flags?: FlagTexts | undefined;
  readonly emulatedVersion?: string | undefined;
  readonly clock: Pick<Clock, "wallMs">;
}

export interface ZPage {
  readonly type: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string;
}

const GROUP = "config.k8s.io";
const VERSIONS: readonly string[] = ["v1beta1", "v1alpha1"];
const DEPRECATED = "v1alpha1";
const TEXT = "text/plain";
const MEDIA: readonly string[] = ["application/json", "application/yaml", TEXT];

export class ZPages {
  readonly #options: ZPagesOptions;
  readonly #startMs: number;

  /**
   * Create the pages when the component starts: /statusz reports the creation time as the start
   * time.
   */
  constructor(options: ZPagesOptions) {
    this.#options = options;
    this.#startMs = options.clock.wallMs();
  }

  /**
   * Returns /statusz in a format that the Accept header allows. Throws `ApiError` NotAcceptable.
   */
  statusz(accept: string | undefined): ZPage {
    const status = this.#status();
    return this.#page({ kind: "Statusz", accept, fields: status, lines: statusLines(status) });
  }

  /** Returns /flagz in a format that the Accept header allows. Throws `ApiError` NotAcceptable. */
  flagz(accept: string | undefined): ZPage {
    const { flags = {} } = this.#options;
    const sorted = Object.entries(flags).toSorted(([a], [b]) => (a < b ? -1 : 1));
    const lines = sorted.map(([name, value]) => `${name}: ${value}`);
    return this.#page({ kind: "Flagz", accept, fields: { flags }, lines });
  }

  #status(): Status {
    const { paths, clock, emulatedVersion } = this.#options;
    return {
      startTime: `${new Date(this.#startMs).toISOString().slice(0, -5)}Z`,
      uptimeSeconds: Math.max(0, Math.floor((clock.wallMs() - this.#startMs) / 1_000)),
      goVersion: buildInfo().goVersion,
      binaryVersion: KUBERNETES_VERSION,
      emulationVersion: `1.${parseEmulatedMinor(emulatedVersion)}`,
      paths: ["/flagz", ...paths].toSorted(),
    };
  }

  #page({ kind, accept, fields, lines }: PageContent): ZPage {
    const { component } = this.#options;
    const { media, version } = negotiateFormat(accept, kind);
    if (media === TEXT) {
      const body = [`\n${component} ${kind.toLowerCase()}`, WARNING, "", ...lines, ""].join("\n");
      return { type: `${TEXT}; charset=utf-8`, body };
    }
    const metadata = { name: component };
    const value = { kind, apiVersion: `${GROUP}/${version}`, metadata, ...fields };
    return {
      type: media,
      ...(version === DEPRECATED ? { headers: { warning: deprecationWarning(kind) } } : {}),
      body: media === "application/yaml" ? stringify(value, KUBERNETES_YAML) : writeJson(value),
    };
  }
}

interface PageContent {
  readonly kind: "Statusz" | "Flagz";
  readonly accept: string | undefined;
  readonly fields: object;
  /** The lines of the page as plain text. */
  readonly lines: readonly string[];
}

interface Status {
  readonly startTime: string;
  readonly uptimeSeconds: number;
  readonly goVersion: string;
  readonly binaryVersion: string;
  readonly emulationVersion: string;
  readonly paths: readonly string[];
}

const WARNING =
  "Warning: This text is for people. Its format can change; programs should ask for JSON.";

function deprecationWarning(kind: string): string {
  const page = kind.toLowerCase();
  return `299 - "This version of the ${page} endpoint is deprecated. Please use a newer version."`;
}

function statusLines({ startTime, uptimeSeconds, ...status }: Status): readonly string[] {
  const two = (value: number): string => String(Math.floor(value)).padStart(2, "0");
  const hours = Math.floor(uptimeSeconds / 3_600);
  return [
    `Started: ${startTime}`,
    `Up: ${hours} hr ${two((uptimeSeconds / 60) % 60)} min ${two(uptimeSeconds % 60)} sec`,
    `Go version: ${status.goVersion}`,
    `Binary version: ${status.binaryVersion}`,
    `Emulation version: ${status.emulationVersion}`,
    `Paths: ${status.paths.join(" ")}`,
  ];
}

interface ResponseFormat {
  readonly media: string;
  readonly version?: string | undefined;
}

/** Selects the response format. As in Kubernetes, JSON is only served with an explicit version. */
function negotiateFormat(accept: string | undefined, kind: string): ResponseFormat {
  for (const accepted of parseAcceptHeader(accept?.trim() || TEXT)) {
    const media = MEDIA.find(
      (one) => matchesMediaType(accepted, one) && acceptsFormat(accepted, one, kind),
    );
    if (media !== undefined) return { media, version: accepted.parameters["v"] };
  }
  throw new ApiError(
    "NotAcceptable",
    `only the following media types are accepted: ${MEDIA.join(", ")}`,
  );
}

function matchesMediaType({ type }: AcceptedType, media: string): boolean {
  return type === "*/*" || type === media || type === `${media.split("/")[0]}/*`;
}

function acceptsFormat({ parameters }: AcceptedType, media: string, kind: string): boolean {
  const { as, g: group, v: version } = parameters;
  if (media === TEXT) return as === undefined && group === undefined && version === undefined;
  return as === kind && group === GROUP && version !== undefined && VERSIONS.includes(version);
}

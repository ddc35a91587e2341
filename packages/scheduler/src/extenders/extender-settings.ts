/**
 * The field `extenders` of the scheduler's configuration: external programs that are asked about
 * nodes over HTTP. Pure.
 */
import { isExtendedResource } from "@sagong/api/types";
import type { FieldErrors } from "@sagong/api/validation";
import { parseDurationMs } from "@sagong/base";

/** An extender in kubescheduler.config.k8s.io/v1. */
export interface ExtenderConfiguration {
  readonly urlPrefix?: string;
  readonly filterVerb?: string;
  readonly preemptVerb?: string;
  readonly prioritizeVerb?: string;
  readonly weight?: number;
  readonly bindVerb?: string;
  readonly enableHTTPS?: boolean;
  readonly tlsConfig?: ExtenderTls;
  readonly httpTimeout?: string;
  readonly nodeCacheCapable?: boolean;
  readonly managedResources?: readonly {
    readonly name?: string;
    readonly ignoredByScheduler?: boolean;
  }[];
  readonly ignorable?: boolean;
}

/** TLS settings. The data fields are in Base64 and take precedence over the files. */
export interface ExtenderTls {
  readonly insecure?: boolean;
  readonly serverName?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly caFile?: string;
  readonly certData?: string;
  readonly keyData?: string;
  readonly caData?: string;
}

export interface ExtenderSettings {
  readonly url: string;
  /**
   * URL path for each kind of request. An empty path means that the extender does not support that
   * request.
   */
  readonly verbs: {
    readonly filter: string;
    readonly prioritize: string;
    readonly preempt: string;
    readonly bind: string;
  };
  readonly weight: number;
  readonly timeoutMs: number;
  /** Whether the extender knows the nodes itself. Requests then only contain node names. */
  readonly knowsNodes: boolean;
  /**
   * Resources that the extender manages. A pod is sent to the extender only if it requests one of
   * them. If the list is empty, all pods are sent.
   */
  readonly resources: readonly string[];
  /** Whether pods are scheduled without this extender if it does not respond. */
  readonly isIgnorable: boolean;
  readonly isAnyServerTrusted: boolean;
  readonly tls: ExtenderTls;
}

/** Default timeout, the same as kube-scheduler's DefaultExtenderTimeout. */
const TIMEOUT_MS = 5_000;

export function extenderSettings(
  extenders: readonly ExtenderConfiguration[],
  errors: FieldErrors,
): readonly ExtenderSettings[] {
  const binders = extenders.filter(({ bindVerb }) => bindVerb).length;
  if (binders > 1) {
    const found = `found ${binders} extenders implementing bind`;
    errors.invalid("extenders", found, "only one extender can implement bind");
  }
  const managed = new Set<string>();
  return extenders.map((extender, i) => {
    const at = `extenders[${i}]`;
    for (const [j, { name = "" }] of (extender.managedResources ?? []).entries()) {
      const path = `${at}.managedResources[${j}].name`;
      if (!isExtendedResource(name))
        errors.invalid(path, name, "is an invalid extended resource name");
      if (managed.has(name)) {
        errors.invalid(path, name, "duplicate extender managed resource name");
      }
      managed.add(name);
    }
    return settingsOf(extender, at, errors);
  });
}

/** Resources that only extenders check. Nodes do not need to have them. */
export function resourcesLeftToExtenders(
  extenders: readonly ExtenderConfiguration[],
): readonly string[] {
  return extenders
    .flatMap(({ managedResources = [] }) => managedResources)
    .flatMap(({ name, ignoredByScheduler }) => (ignoredByScheduler && name ? name : []));
}

function settingsOf(
  extender: ExtenderConfiguration,
  at: string,
  errors: FieldErrors,
): ExtenderSettings {
  const { urlPrefix = "", weight = 0, httpTimeout = "0s", tlsConfig = {} } = extender;
  const { filterVerb = "", prioritizeVerb = "", preemptVerb = "", bindVerb = "" } = extender;
  if (!/^https?:\/\/[^/]/.test(urlPrefix) || !URL.canParse(urlPrefix)) {
    errors.invalid(`${at}.urlPrefix`, urlPrefix, "must be a URL with http:// or https://");
  }
  if (prioritizeVerb !== "" && weight <= 0) {
    errors.invalid(`${at}.weight`, weight, "must have a positive weight applied to it");
  }
  const timeoutMs = parseDurationMs(httpTimeout);
  if (timeoutMs === undefined || timeoutMs < 0) {
    errors.invalid(`${at}.httpTimeout`, httpTimeout, 'must be a duration such as "5s"');
  }
  const hasCa = Boolean(tlsConfig.caFile || tlsConfig.caData);
  return {
    url: urlPrefix.replace(/\/+$/, ""),
    verbs: { filter: filterVerb, prioritize: prioritizeVerb, preempt: preemptVerb, bind: bindVerb },
    weight,
    timeoutMs: timeoutMs || TIMEOUT_MS,
    knowsNodes: extender.nodeCacheCapable ?? false,
    resources: (extender.managedResources ?? []).map(({ name = "" }) => name),
    isIgnorable: extender.ignorable ?? false,
    // With `enableHTTPS` but without a CA the server's certificate is not verified.
    isAnyServerTrusted: tlsConfig.insecure || (extender.enableHTTPS === true && !hasCa),
    tls: tlsConfig,
  };
}

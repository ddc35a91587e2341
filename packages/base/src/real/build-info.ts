/** Version and platform of this program, in the form of Kubernetes' `/version`. */
import { KUBERNETES_VERSION, SAGONG_COMMIT, SAGONG_VERSION } from "../versions.ts";
import type { MetricsRegistry } from "../metrics.ts";
import { PLATFORM } from "./platform/platform.ts";
import { architectureName } from "./processor-name.ts";

export interface BuildInfo {
  readonly major: string;
  readonly minor: string;
  readonly gitVersion: string;
  readonly gitCommit: string;
  readonly gitTreeState: string;
  readonly buildDate: string;
  readonly goVersion: string;
  readonly compiler: string;
  readonly platform: string;
}

/** `version`: Sagong's own version. */
export function buildInfo(version: string = SAGONG_VERSION): BuildInfo {
  const [major = "", minor = ""] = KUBERNETES_VERSION.split(".");
  return {
    major,
    minor,
    gitVersion: `v${KUBERNETES_VERSION}+sagong.${version}`,
    gitCommit: SAGONG_COMMIT,
    gitTreeState: "clean",
    buildDate: "1970-01-01T00:00:00Z",
    goVersion: `node ${process.version}`,
    compiler: "tsc",
    platform: `${PLATFORM}/${architectureName()}`,
  };
}

/**
 * Adds the metric that the KubeVersionMismatch alert and dashboards use to compare component
 * versions.
 */
export function registerBuildInfo(registry: MetricsRegistry): void {
  const { gitVersion, gitCommit, gitTreeState, buildDate, goVersion, ...labels } = buildInfo();
  const options = {
    name: "kubernetes_build_info",
    help: "A metric with a constant '1' value labeled by major, minor, git version, git commit, git tree state, build date, Go version, and compiler from which Kubernetes was built, and platform on which it is running.",
  };
  registry
    .gauge(options, {
      ...labels,
      git_version: gitVersion,
      git_commit: gitCommit,
      git_tree_state: gitTreeState,
      build_date: buildDate,
      go_version: goVersion,
    })
    .set(1);
}

/**
 * Makes `FROM nginx` mean docker.io for buildah and podman, as it does for Docker. Debian
 * configures no registry for short names. Fedora configures several, and the builders then try to
 * ask the user.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { homeFolder } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";

const VARIABLE = "CONTAINERS_REGISTRIES_CONF";
const SEARCH_LIST = /^[ \t]*unqualified-search-registries\s*=\s*\[((?:#.*\n|[^\]#])*)\]/m;
/** The format before 2019. It cannot be mixed with the new one. */
const OLD_FORMAT = /^[ \t]*\[registries\./m;

/**
 * Writes a copy of the user's settings (containers-registries.conf(5)) to `folder`. Returns the
 * variables to add to the builder's environment.
 */
export function shortNameSettings(env: Io["env"], folder: string): Io["env"] {
  const usual = [
    join(homeFolder(env), ".config/containers/registries.conf"),
    "/etc/containers/registries.conf",
  ];
  const path = env[VARIABLE] || env["REGISTRIES_CONFIG_PATH"] || usual.find(existsSync);
  const text = withDockerHub(path === undefined ? "" : readFileSync(path, "utf8"));
  if (text === undefined) return {};
  const copy = join(folder, "registries.conf");
  writeFileSync(copy, text);
  return { [VARIABLE]: copy };
}

/**
 * Returns the settings with docker.io as the only registry for short names. Mirrors and other
 * settings are kept. Undefined if the user has chosen other registries instead of docker.io.
 */
export function withDockerHub(settings: string): string | undefined {
  const list = SEARCH_LIST.exec(settings)?.[1]?.replaceAll(/#.*/g, "").trim() ?? "";
  if (OLD_FORMAT.test(settings) || (list !== "" && !/["']docker\.io["']/.test(list)))
    return undefined;
  return `unqualified-search-registries = ["docker.io"]\n${settings.replace(SEARCH_LIST, "")}`;
}

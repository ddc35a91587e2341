/** Detects AppArmor in the kernel, lists its profiles, and loads our default profile. */
import { existsSync } from "node:fs";
import { errorText, type Logger } from "@sagong/base";
import { tryReadText } from "@sagong/base/real";
import { runTool } from "@sagong/network/nftables";
import { findTool } from "./runc.ts";
import { ABI, type AppArmor, defaultProfileText } from "./spec/app-armor-profile.ts";

const PROFILES = "/sys/kernel/security/apparmor/profiles";

/**
 * Returns undefined if the kernel has no AppArmor or this agent may not read its profiles. In that
 * case no profiles are applied.
 */
export function readAppArmor(): AppArmor | undefined {
  // Each line has the form `name (mode)`. Names may contain spaces.
  const lines = tryReadText(PROFILES)?.split("\n");
  return lines && { profiles: new Set(lines.map((line) => line.replace(/ \(\w+\)$/, ""))) };
}

/**
 * Loads the default profile. Runs at each agent start, because the profile may have changed in a
 * new version.
 */
export async function loadDefaultProfile(logger: Logger): Promise<void> {
  if (readAppArmor() === undefined) return;
  try {
    const parser = findTool("apparmor_parser") ?? "apparmor_parser";
    const text = defaultProfileText({ hasAbi: existsSync(`/etc/apparmor.d/${ABI}`) });
    await runTool(parser, ["--replace", "--skip-cache"], text);
  } catch (error) {
    const help =
      "containers run without AppArmor's default profile (Debian: apt-get install apparmor)";
    logger.warn(help, { error: errorText(error) });
  }
}

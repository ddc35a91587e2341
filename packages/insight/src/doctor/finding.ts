/** The results of the doctor's checks. */
import { relative, resolve } from "node:path";
import { quoteIfNeeded, shellQuoted } from "@sagong/base";
import { CLUSTER_FOLDER } from "@sagong/base/terminal";
import type { DoctorTarget } from "./machine-facts.ts";

export type Check =
  | "runtime"
  | "overlayfs"
  | "user-namespaces"
  | "control-groups"
  | "pod-network"
  | "firewall"
  | "ports"
  | "dns"
  | "registries"
  | "clock"
  | "disk"
  | "cluster"
  | "pods"
  | "quorum"
  | "members"
  | "alarms"
  | "quota"
  | "certificates"
  | "backup";

export type Finding =
  | { readonly check: Check; readonly level: "ok"; readonly message: string }
  /** The check did not run. `fix` is the command that lets it run, if there is one. */
  | {
      readonly check: Check;
      readonly level: "skipped";
      readonly message: string;
      readonly fix?: string;
      /** Set if the check applies to this machine, so that it may hide a problem. */
      readonly couldNotRun?: true;
    }
  /** A cluster works, within a limit. Without `fix`, no command lifts the limit safely. */
  | {
      readonly check: Check;
      readonly level: "warning";
      readonly message: string;
      readonly fix?: string;
    }
  /** Something does not work. */
  | {
      readonly check: Check;
      readonly level: "problem";
      readonly message: string;
      readonly fix: string;
    };

export function okFinding(check: Check, message: string): Finding {
  return { check, level: "ok", message };
}

export function skippedFinding(check: Check, message: string, fix?: string): Finding {
  return { check, level: "skipped", message, ...(fix === undefined ? {} : { fix }) };
}

export function untriedFinding(check: Check, why: string, fix?: string): Finding {
  const message = `The check could not run: ${why}`;
  return {
    check,
    level: "skipped",
    message,
    ...(fix === undefined ? {} : { fix }),
    couldNotRun: true,
  };
}

export function warningFinding(check: Check, message: string, fix?: string): Finding {
  return { check, level: "warning", message, ...(fix === undefined ? {} : { fix }) };
}

export function problemFinding(check: Check, message: string, fix: string): Finding {
  return { check, level: "problem", message, fix };
}

export function isProblem({ level }: Finding): boolean {
  return level === "problem";
}

/** Whether every check that applies has run, and none has found a problem. */
export function hasPassed(findings: readonly Finding[]): boolean {
  return !findings.some((finding) => isProblem(finding) || "couldNotRun" in finding);
}

/** Rewrites a command that needs root so that this user can type it. */
export function withSudoIfNeeded(
  command: string,
  { isRoot }: { readonly isRoot: boolean },
): string {
  if (isRoot) return command;
  return /&&|[|>]/.test(command) ? `sudo sh -c ${shellQuoted(command)}` : `sudo ${command}`;
}

/** Turns a clause into the beginning of a sentence. */
export function capitalize(clause: string): string {
  return clause.replace(
    /^(?:th(?:e|is)|neither|it) /,
    (word) => word.charAt(0).toUpperCase() + word.slice(1),
  );
}

/** A command of `sagong` for the target's folder. */
export function commandFor({ dataDir }: Pick<DoctorTarget, "dataDir">, words: string): string {
  if (dataDir === resolve(CLUSTER_FOLDER)) return `sagong ${words}`;
  const path = relative("", dataDir) || ".";
  return `sagong ${words} --data-dir ${quoteIfNeeded(path.startsWith("..") ? dataDir : path)}`;
}

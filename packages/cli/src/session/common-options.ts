/** Flags that several commands about objects share. */
import type { Option } from "commander";
import { collectCommaSeparated, option, switchOption } from "./kubectl-flags.ts";
import { valuesOption } from "../option-description.ts";

export const selector: Option = option(
  "-l, --selector <query>",
  "select objects by labels, such as app=web",
);
export const fieldSelector: Option = option(
  "--field-selector <query>",
  "select objects by fields, such as metadata.name=web",
);
export const all: Option = switchOption("--all", "select all objects of the type");
export const allNamespaces: Option = switchOption("-A, --all-namespaces", "include all namespaces");
export const objectFiles: Option = option(
  "-f, --filename <file>",
  "read the objects from these files or folders; -: standard input",
  collectCommaSeparated,
);
export const manifestFiles: Option = option(
  "-f, --filename <file>",
  "read manifests from these files or folders; -: standard input",
  collectCommaSeparated,
);
export const recursive: Option = switchOption("-R, --recursive", "also read the subfolders of -f");
const FORMATS = ["json", "yaml", "name", "jsonpath=<template>"];
export const output: Option = valuesOption("-o, --output <format>", "output format", FORMATS);
const DRY_RUNS = ["none", "client", "server"];
export const dryRun: Option = valuesOption("--dry-run <where>", "dry-run mode", DRY_RUNS).default(
  "none",
);
export const container: Option = option(
  "-c, --container <name>",
  "name of the container (default: the annotation kubectl.kubernetes.io/default-container, then the first container)",
);
export const resourceVersion: Option = option(
  "--resource-version <version>",
  "change the object only if it has this resource version",
);
export const forceConflicts: Option = switchOption(
  "--force-conflicts",
  "with --server-side: take over fields that other managers own",
);

export const SCHEDULER_CONFIG_OPTION: Option = option(
  "--scheduler-config <file>",
  "KubeSchedulerConfiguration of the cluster (default: that of sagong start)",
);

/** Environment variables of containers: their names and the sources of their values. */
import type {
  ConfigMapKeySelector,
  EnvFromSource,
  EnvVar,
  EnvVarSource,
  FileKeySelector,
} from "../gen/core-v1.ts";
import { parentSegmentErrors, configKeyErrors, variableNameErrors } from "../meta/formats.ts";
import { dnsLabelErrors, dnsSubdomainErrors } from "../meta/names.ts";
import {
  combineChecks,
  type Check,
  checkEach,
  checkFields,
  checkFormat,
  required,
  checkEvenIfMissing,
} from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { checkVariableField, checkVariableResource } from "./downward-api.ts";

const TOO_MANY = "may not have more than one field specified at a time";

/** Reference to a key. Config maps and secrets use the same form. */
const KEY: Check<ConfigMapKeySelector> = checkFields<ConfigMapKeySelector>({
  name: checkEvenIfMissing((name = "", ...to) => checkFormat(dnsSubdomainErrors)(name, ...to)),
  key: required(checkFormat(configKeyErrors)),
});

const SOURCE = checkFields<EnvVarSource>({
  fieldRef: checkVariableField,
  resourceFieldRef: checkVariableResource,
  configMapKeyRef: KEY,
  secretKeyRef: KEY,
  fileKeyRef: checkFields<FileKeySelector>({
    key: required(checkFormat(variableNameErrors)),
    volumeName: required(checkFormat(dnsLabelErrors)),
    path: required(checkFormat(parentSegmentErrors)),
  }),
});

export const checkVariables: Check<readonly EnvVar[]> = checkEach(
  combineChecks(
    checkFields<EnvVar>({ name: required(checkFormat(variableNameErrors)), valueFrom: SOURCE }),
    checkEnvVar,
  ),
);

function checkEnvVar({ value, valueFrom }: EnvVar, at: string, errors: FieldErrors): void {
  if (!valueFrom) return;
  const why = sourceError(valueFrom, value);
  if (why !== undefined) errors.invalid(`${at}.valueFrom`, "", why);
}

function sourceError(source: EnvVarSource, value: string | undefined): string | undefined {
  const count = countSetFields(source);
  if (count === 0)
    return "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`";
  if (value) return "may not be specified when `value` is not empty";
  return count > 1 ? TOO_MANY : undefined;
}

function countSetFields(source: object): number {
  return Object.values(source).filter((one) => one !== undefined).length;
}

const NAMED = checkFields<{ readonly name?: string | undefined }>({
  name: required(checkFormat(dnsSubdomainErrors)),
});

/** Checks `envFrom`, which imports all keys of a config map or secret. */
export const checkVariableSources: Check<readonly EnvFromSource[]> = (sources, at, errors) => {
  for (const [i, source] of sources.entries()) {
    FROM(source, `${at}[${i}]`, errors);
    const { prefix: _prefix, ...maps } = source;
    const count = countSetFields(maps);
    if (count === 0) errors.invalid(at, "", "must specify one of: `configMapRef` or `secretRef`");
    if (count > 1) errors.invalid(at, "", TOO_MANY);
  }
};

const FROM = checkFields<EnvFromSource>({
  prefix: checkFormat(variableNameErrors),
  configMapRef: NAMED,
  secretRef: NAMED,
});

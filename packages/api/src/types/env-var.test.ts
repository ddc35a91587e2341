import { containerErrors } from "@sagong/fixtures/pod-errors";
import { describe, expect, it } from "vitest";
import { NAME_PART, SUBDOMAIN } from "../testing/name-forms.ts";

describe("a variable", () => {
  it.each(["Logging:LogLevel", "1BAD", "a b/c"])("may be named %s", (name) => {
    expect(containerErrors({ env: [{ name, value: "x" }] })).toEqual([]);
  });

  it('must have a name without "=", and only one value', () => {
    expect(containerErrors({ env: [{ name: "a=b" }, { name: "" }] })).toEqual([
      "env[0].name: Invalid value: \"a=b\": a valid environment variable name must consist only of printable ASCII characters other than '='",
      "env[1].name: Required value",
    ]);
    const valueFrom = { fieldRef: { fieldPath: "metadata.name" } };
    expect(containerErrors({ env: [{ name: "a", value: "x", valueFrom }] })).toEqual([
      'env[0].valueFrom: Invalid value: "": may not be specified when `value` is not empty',
    ]);
  });
});

describe("the source of a variable is refused", () => {
  const KEY =
    "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')";

  it.each([
    [
      { fieldRef: { apiVersion: "v2", fieldPath: "metadata.name" } },
      'fieldRef.fieldPath: Invalid value: "metadata.name": error converting fieldPath: unsupported pod version: v2',
    ],
    [
      { fieldRef: { fieldPath: "metadata.labels['a b']" } },
      `fieldRef: Invalid value: "a b": ${NAME_PART}`,
    ],
    [
      { fieldRef: { fieldPath: "metadata.labels" } },
      'fieldRef.fieldPath: Unsupported value: "metadata.labels": supported values: "metadata.name", "metadata.namespace", "metadata.uid", "spec.nodeName", "spec.serviceAccountName", "status.hostIP", "status.hostIPs", "status.podIP", "status.podIPs"',
    ],
    [{ resourceFieldRef: {} }, "resourceFieldRef.resource: Required value"],
    [
      { resourceFieldRef: { resource: "limits.foo" } },
      'resourceFieldRef.resource: Unsupported value: "limits.foo": supported values: "limits.cpu", "limits.ephemeral-storage", "limits.memory", "requests.cpu", "requests.ephemeral-storage", "requests.memory"',
    ],
    [
      { resourceFieldRef: { resource: "limits.cpu", divisor: "3" } },
      'resourceFieldRef.divisor: Invalid value: "limits.cpu": only divisor\'s values 1m and 1 are supported with the cpu resource',
    ],
    [{ configMapKeyRef: { key: "x" } }, `configMapKeyRef.name: Invalid value: "": ${SUBDOMAIN}`],
    [
      { configMapKeyRef: { name: "n", key: "a b" } },
      `configMapKeyRef.key: Invalid value: "a b": ${KEY}`,
    ],
    [{ secretKeyRef: { name: "n" } }, "secretKeyRef.key: Required value"],
  ])("%j", (valueFrom, why) => {
    expect(containerErrors({ env: [{ name: "a", valueFrom }] })).toEqual([
      `env[0].valueFrom.${why}`,
    ]);
  });
});

describe("an envFrom source is refused", () => {
  const configMapRef = { name: "a" };
  it.each([
    [{}, 'envFrom: Invalid value: "": must specify one of: `configMapRef` or `secretRef`'],
    [
      { configMapRef, secretRef: { name: "a" } },
      'envFrom: Invalid value: "": may not have more than one field specified at a time',
    ],
    [{ configMapRef: {} }, "envFrom[0].configMapRef.name: Required value"],
    [
      { prefix: "a=", configMapRef },
      "envFrom[0].prefix: Invalid value: \"a=\": a valid environment variable name must consist only of printable ASCII characters other than '='",
    ],
  ])("%j", (source, why) => {
    expect(containerErrors({ envFrom: [source] })).toEqual([why]);
  });
});

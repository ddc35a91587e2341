/** Reads the file of `--authentication-config`. */
import { parseKubernetesYaml } from "@sagong/api/codec";
import { errorText } from "@sagong/base";
import { readTextFile } from "@sagong/base/text-file";
import { checkShape, type Shape } from "../../settings/check-shape.ts";
import type { AuthenticationConfiguration } from "./authentication-configuration.ts";

const VERSIONS = ["v1", "v1beta1", "v1alpha1"].map((one) => `apiserver.config.k8s.io/${one}`);

const CLAIM: Shape = { claim: "text", expression: "text" };
const PREFIXED: Shape = { ...CLAIM, prefix: "text" };
const SHAPE: Shape = {
  apiVersion: "text",
  kind: "text",
  anonymous: { enabled: "truth", conditions: [{ path: "text" }] },
  jwt: [
    {
      issuer: {
        url: "text",
        discoveryURL: "text",
        certificateAuthority: "text",
        audiences: "list",
        audienceMatchPolicy: "text",
      },
      claimValidationRules: [{ ...CLAIM, requiredValue: "text", message: "text" }],
      claimMappings: {
        username: PREFIXED,
        groups: PREFIXED,
        uid: CLAIM,
        extra: [{ key: "text", valueExpression: "text" }],
      },
      userValidationRules: [{ expression: "text", message: "text" }],
    },
  ],
};
/** Throws if the file is invalid. The error contains its name. */
export function readAuthenticationFile(path: string): AuthenticationConfiguration {
  try {
    const value: unknown = parseKubernetesYaml(readTextFile(path));
    const { apiVersion, kind } = (value ?? {}) as { apiVersion?: unknown; kind?: unknown };
    if (kind !== "AuthenticationConfiguration" || !VERSIONS.includes(String(apiVersion)))
      throw new Error(`expected kind AuthenticationConfiguration of ${VERSIONS.join(", ")}`);
    checkShape(value, SHAPE, "");
    const configuration = value as Partial<AuthenticationConfiguration>; // Its shape was checked.
    return { ...configuration, jwt: (configuration.jwt ?? []).map(fillMissingFields) };
  } catch (error) {
    throw new Error(
      `failed to load authentication configuration from file "${path}": ${errorText(error)}`,
      { cause: error },
    );
  }
}

/**
 * Replaces missing fields with empty values, so that validation reports them together with all
 * other errors.
 */
function fillMissingFields({
  issuer = { url: "", audiences: [] },
  claimMappings = { username: {} },
  ...rest
}: Partial<
  AuthenticationConfiguration["jwt"][number]
>): AuthenticationConfiguration["jwt"][number] {
  const { url = "", audiences = [] } = issuer as Partial<typeof issuer>; // Fields may be missing.
  const { username = {} } = claimMappings as Partial<typeof claimMappings>; // Fields may be missing.
  return {
    ...rest,
    issuer: { ...issuer, url, audiences },
    claimMappings: { ...claimMappings, username },
  };
}

/**
 * Resolves a driver's secret from two class parameters. The parameters are templates that can
 * contain the object's name. The secret's namespace never depends on a name that users can choose.
 * Pure.
 */
import type { SecretReference } from "@sagong/api/gen/core-v1";
import { dnsLabelError, dnsSubdomainError } from "@sagong/api/meta";

export interface SecretParameters {
  /** Purpose of the secret, for error messages. */
  readonly what: string;
  /** Keys of the class's parameters. The first key that exists counts. */
  readonly nameKeys: readonly string[];
  readonly namespaceKeys: readonly string[];
}

export interface TemplateValues {
  readonly name: Readonly<Record<string, string | undefined>>;
  readonly namespace: Readonly<Record<string, string | undefined>>;
}

export class SecretTemplateError extends Error {
  override readonly name: string = "SecretTemplateError";
}

/** The reference to the secret. Undefined if the class has none. Throws `SecretTemplateError`. */
export function secretReference(
  { what, nameKeys, namespaceKeys }: SecretParameters,
  parameters: Readonly<Record<string, string>> | undefined,
  values: TemplateValues,
): SecretReference | undefined {
  const [name, namespace] = [nameKeys, namespaceKeys].map((keys) =>
    keys.map((key) => parameters?.[key]).find((value) => value !== undefined),
  );
  if (name === undefined && namespace === undefined) return undefined;
  if (name === undefined || namespace === undefined)
    throw new SecretTemplateError(
      `either name and namespace for ${what} secrets specified, Both must be specified`,
    );
  if (name === "" || namespace === "")
    throw new SecretTemplateError(
      `${what} secrets specified in parameters but value of either namespace or name is empty`,
    );
  return {
    name: resolveTemplate(name, values.name, { form: dnsSubdomainError, what: "secret" }),
    namespace: resolveTemplate(namespace, values.namespace, {
      form: dnsLabelError,
      what: "namespace",
    }),
  };
}

function resolveTemplate(
  template: string,
  values: Readonly<Record<string, string | undefined>>,
  { form, what }: { readonly form: (text: string) => string | undefined; readonly what: string },
): string {
  const unknown: string[] = [];
  const text = template.replaceAll(/\$\{([^}]*)\}/g, (_whole, token: string) => {
    const value = values[token];
    if (value === undefined) unknown.push(token);
    return value ?? "";
  });
  if (unknown.length > 0)
    throw new SecretTemplateError(
      `error resolving value ${JSON.stringify(template)}: invalid tokens: ${JSON.stringify(unknown)}`,
    );
  if (form(text) === undefined) return text;
  const from = text === template ? "" : `${JSON.stringify(template)} resolved to `;
  const which = from === "" ? "is" : "which is";
  throw new SecretTemplateError(`${from}${JSON.stringify(text)} ${which} not a valid ${what} name`);
}

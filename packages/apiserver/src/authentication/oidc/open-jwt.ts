/**
 * Creates the authenticators for the configured identity providers. This module is loaded only if a
 * provider is configured, because the CEL code is large.
 */
import type { Clock } from "@sagong/base";
import type { AuthenticationOptions } from "../authentication-options.ts";
import type { AnonymousSettings } from "./authentication-configuration.ts";
import { configurationErrors } from "./check-configuration.ts";
import { JwtTokenAuthenticator } from "./jwt-authenticator.ts";
import { readAuthenticationFile } from "./read-configuration.ts";
import { SIGNING_ALGORITHMS } from "./signing-algorithms.ts";

export interface OpenedJwt {
  readonly authenticators: readonly JwtTokenAuthenticator[];
  /** Settings for anonymous requests in the configuration file, if any. */
  readonly anonymous: AnonymousSettings | undefined;
}

/**
 * Throws one error that lists all problems in the configuration. `disallowed` lists the issuers of
 * the cluster's own tokens.
 */
export function openJwt(
  { jwt = [], configurationFile }: AuthenticationOptions,
  { clock, disallowed }: { readonly clock: Clock; readonly disallowed: readonly string[] },
): OpenedJwt {
  const file =
    configurationFile === undefined ? undefined : readAuthenticationFile(configurationFile);
  const ofFile = (file?.jwt ?? []).map((rules) => ({ rules, algorithms: SIGNING_ALGORITHMS }));
  const all = [...jwt, ...ofFile];
  const configuration = { jwt: all.map(({ rules }) => rules), anonymous: file?.anonymous };
  const errors = configurationErrors(configuration, disallowed);
  if (errors.length > 0) {
    const text = errors.length === 1 ? errors[0] : `[${errors.join(", ")}]`;
    throw new Error(`invalid authentication configuration: ${text}`);
  }
  return {
    authenticators: all.map((one) => new JwtTokenAuthenticator(one, { clock })),
    anonymous: file?.anonymous,
  };
}

/** Authorization flags of `sagong apiserver`, with the names and errors of kube-apiserver. */
import { resolve } from "node:path";
import {
  AUTHORIZATION_MODES,
  type AuthorizationMode,
  AuthorizationSettingsError,
  type AuthorizerSettings,
  readAuthorizationFile,
  type StartApiServerOptions,
  WEBHOOK_DEFAULTS,
} from "@sagong/apiserver";
import { loadKubeconfig } from "@sagong/client/rest";
import { type Command as Program, InvalidArgumentError, Option } from "commander";
import { parseDurationFlag, readFlagValue, parseCommaList } from "../command-line.ts";

interface Flags {
  readonly authorizationMode?: readonly AuthorizationMode[];
  readonly authorizationConfig?: {
    readonly file: string;
    readonly authorizers: readonly AuthorizerSettings[];
  };
  readonly authorizationWebhookConfigFile?: ReturnType<typeof loadKubeconfig>;
  readonly authorizationWebhookVersion: "v1" | "v1beta1";
  readonly authorizationWebhookCacheAuthorizedTtl: number;
  readonly authorizationWebhookCacheUnauthorizedTtl: number;
}

const WEBHOOK = "--authorization-webhook";

export function addAuthorizationFlags(program: Program): Program {
  return program
    .option(
      "--authorization-mode <modes>",
      `authorizers, in the order in which they are asked: ${AUTHORIZATION_MODES.join(", ")} (default: Node,RBAC)`,
      parseModes,
    )
    .option(
      "--authorization-config <file>",
      "AuthorizationConfiguration that replaces --authorization-mode and can have several webhooks",
      (path) =>
        readFlagValue(() => ({ file: resolve(path), authorizers: readAuthorizationFile(path) })),
    )
    .option(
      `${WEBHOOK}-config-file <file>`,
      "kubeconfig file for the authorization webhook",
      (path) => readFlagValue(() => loadKubeconfig({ path })),
    )
    .addOption(
      new Option(
        `${WEBHOOK}-version <version>`,
        "API version of the SubjectAccessReview that the webhook receives",
      )
        .choices(["v1", "v1beta1"])
        .default(WEBHOOK_DEFAULTS.version),
    )
    .option(
      `${WEBHOOK}-cache-authorized-ttl <duration>`,
      "how long allowed requests are cached",
      parseDurationFlag,
      WEBHOOK_DEFAULTS.allowedMs,
    )
    .option(
      `${WEBHOOK}-cache-unauthorized-ttl <duration>`,
      "how long denied requests are cached",
      parseDurationFlag,
      WEBHOOK_DEFAULTS.refusedMs,
    );
}

/**
 * Converts the flags to the server's options. Undefined options select the server's default
 * authorizers. Throws `AuthorizationSettingsError` if flags exclude each other.
 */
export function authorizationOf(
  program: Program,
): Pick<StartApiServerOptions, "authorization" | "authorizationFile"> {
  const flags = program.opts<Flags>();
  const { authorizationMode: named, authorizationConfig: configured } = flags;
  const server = flags.authorizationWebhookConfigFile;
  if (configured) {
    if (named || server)
      throw new AuthorizationSettingsError(
        `--authorization-config can not be specified when --authorization-mode or ${WEBHOOK}-* flags are defined`,
      );
    return { authorization: configured.authorizers, authorizationFile: configured.file };
  }
  if (server && !named?.includes("Webhook"))
    throw new AuthorizationSettingsError(
      "cannot specify --authorization-webhook-config-file without mode Webhook",
    );
  const authorization = named?.map((type): AuthorizerSettings => {
    if (type !== "Webhook") return { type };
    if (!server)
      throw new AuthorizationSettingsError(
        "authorization-mode Webhook's authorization config file not passed",
      );
    const webhook = {
      ...WEBHOOK_DEFAULTS,
      server,
      version: flags.authorizationWebhookVersion,
      allowedMs: flags.authorizationWebhookCacheAuthorizedTtl,
      refusedMs: flags.authorizationWebhookCacheUnauthorizedTtl,
    };
    return { type, webhook };
  });
  return { authorization };
}

function parseModes(text: string): readonly AuthorizationMode[] {
  const words = parseCommaList(text);
  const found = words.map((word) => {
    const mode = AUTHORIZATION_MODES.find((one) => one === word);
    if (mode) return mode;
    throw new InvalidArgumentError(
      `${JSON.stringify(word)} is not a valid mode: expected some of ${AUTHORIZATION_MODES.join(", ")}.`,
    );
  });
  const twice = found.find((mode, i) => found.indexOf(mode) < i);
  if (twice) throw new InvalidArgumentError(`${twice} is specified more than once.`);
  return found;
}

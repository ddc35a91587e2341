/** Reads the file of `--encryption-provider-config`, once or after every change. */
import { readFile } from "node:fs/promises";
import { type Clock, errorText, type Logger, type MetricsRegistry } from "@sagong/base";
import { decodeText } from "@sagong/base/text-file";
import { reloadFile } from "../../settings/reload-file.ts";
import { Encryption } from "./encryption.ts";
import {
  EncryptionConfigurationError,
  type EncryptionRule,
  parseEncryptionConfiguration,
} from "./encryption-configuration.ts";

export interface EncryptionSettings {
  /** The value of `--encryption-provider-config`. */
  readonly file: string;
  /** The value of `--encryption-provider-config-automatic-reload`. */
  readonly isReloaded: boolean;
}

export interface ReloadingEncryption {
  readonly encryption: Encryption;
  close(): void;
}

const RELOADS = {
  name: "apiserver_encryption_config_controller_automatic_reloads_total",
  help: "Total number of reload successes and failures of encryption configuration split by apiserver identity.",
};

/** Rejects with an `EncryptionConfigurationError` that names the file. */
export async function reloadEncryption(
  { file, isReloaded }: EncryptionSettings,
  dependencies: {
    readonly clock: Clock;
    readonly logger: Logger;
    readonly metrics: MetricsRegistry;
  },
): Promise<ReloadingEncryption> {
  const { clock, logger, metrics } = dependencies;
  const text = await readConfigurationFile(file);
  const encryption = new Encryption(await parseRules(file, text));
  if (!isReloaded) return { encryption, close: () => {} };
  const close = reloadFile(
    { file, text, what: "encryption configuration" },
    async (latest) => encryption.replace(await parseRules(file, latest)),
    {
      clock,
      logger,
      onRead: (status) => metrics.counter(RELOADS, { status }).increment(),
    },
  );
  return { encryption, close };
}

async function readConfigurationFile(file: string): Promise<string> {
  try {
    return decodeText(await readFile(file), file);
  } catch (error) {
    throw new EncryptionConfigurationError(`${file}: ${errorText(error)}`);
  }
}

async function parseRules(file: string, text: string): Promise<readonly EncryptionRule[]> {
  try {
    return await parseEncryptionConfiguration(text);
  } catch (error) {
    if (!(error instanceof EncryptionConfigurationError)) throw error;
    throw new EncryptionConfigurationError(`${file}: ${error.message}`);
  }
}

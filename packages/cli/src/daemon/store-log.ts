/** Opens the log of `sagong store` according to `--log-outputs`, `--log-format` and the flags for rotation. */
import type { Clock, Logger } from "@sagong/base";
import { RotatingLogFile, streamLogger } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import type { StoreConfig } from "@sagong/kv";

export interface StoreLog {
  readonly logger: Logger;
  close(): Promise<void>;
}

type Settings = Pick<StoreConfig, "logLevel" | "logFormat" | "logOutputs" | "logRotation">;

const MB = 1024 ** 2;
const DAY_MS = 86_400_000;

/** Throws the system's error if a file cannot be opened. */
export function openStoreLog(
  { logLevel, logFormat, logOutputs = ["stderr"], logRotation }: Settings,
  { io, clock }: { readonly io: Pick<Io, "out" | "err">; readonly clock: Clock },
): StoreLog {
  const rotation = logRotation && {
    bytesMax: logRotation.maxsize * MB,
    keptMax: logRotation.maxbackups,
    ageMsMax: logRotation.maxage * DAY_MS,
    isLocalTime: logRotation.localtime,
    compresses: logRotation.compress,
  };
  const files: RotatingLogFile[] = [];
  const writers = [...new Set(logOutputs)].map((output): ((line: string) => void) => {
    if (output === "stderr") return io.err;
    if (output === "stdout") return io.out;
    const onError = (sentence: string): void => io.err(`sagong store: ${sentence}\n`);
    const file = new RotatingLogFile(output, { rotation, clock, onError });
    files.push(file);
    return (line) => file.write(line);
  });
  const write = (line: string): void => {
    for (const each of writers) each(line);
  };
  const logger = streamLogger({ level: logLevel, clock, write, format: logFormat });
  return {
    // Parsers of etcd's log require `caller`, which names a source file there.
    logger: logFormat === "json" ? logger.with({ caller: "sagong/store" }) : logger,
    close: async () => {
      await Promise.all(files.map((file) => file.close()));
    },
  };
}
